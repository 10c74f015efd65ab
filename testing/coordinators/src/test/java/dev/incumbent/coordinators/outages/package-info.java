/** Leaders that survive an outage of their coordinator (L-11), on two PostgreSQL servers. */
@NullMarked
package dev.incumbent.coordinators.outages;

import org.jspecify.annotations.NullMarked;
