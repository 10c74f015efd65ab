/**
 * The environment that replaces the operating system: virtual time, seeded randomness, drifting
 * clocks, machines that pause and crash, a network that delays and partitions, and the trace. It
 * knows nothing of elections and checks no invariant. All time and randomness come from here, so a
 * seed always gives the same run.
 */
@NullMarked
package dev.incumbent.lab.simulation.runtime;

import org.jspecify.annotations.NullMarked;
