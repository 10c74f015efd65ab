/**
 * What the processes do: a leader's fenced writes, reads and writes of the cluster's keys, and
 * administrative requests. The fenced storage is a model that applies the production fence rule to
 * writes. It reports every claim and write that it accepts to the checks of I1, I4 and S-4.
 */
@NullMarked
package dev.incumbent.lab.simulation.workload;

import org.jspecify.annotations.NullMarked;
