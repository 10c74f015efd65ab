/** A read model of all elections of a coordinator, and of the job table. */
@NullMarked
package dev.incumbent.monitor.read;

import org.jspecify.annotations.NullMarked;
