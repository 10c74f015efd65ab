/** Clients that are misconfigured or misused, and must fail clearly without disturbing others. */
@NullMarked
package dev.incumbent.lab.simulation.outsider;

import org.jspecify.annotations.NullMarked;
