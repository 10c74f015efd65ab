/**
 * Fault injection on real processes. {@link dev.incumbent.lab.faults.FaultsRun} starts a cluster
 * and its candidates in network namespaces, injects faults, records the history and checks it.
 */
@NullMarked
package dev.incumbent.lab.faults;

import org.jspecify.annotations.NullMarked;
