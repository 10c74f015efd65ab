/**
 * The built-in cluster and its faults. The nodes run the production session host and state machine.
 * Raft itself is a model, {@link RaftGroup}: one shared log with elections, lost entries, lagging
 * followers and snapshots. Apache Ratis, the disk and the wire encoding do not run here. Every
 * committed entry goes to the invariant checks, and {@link SimCredentials} checks access control
 * (S-13).
 */
@NullMarked
package dev.incumbent.lab.simulation.cluster;

import org.jspecify.annotations.NullMarked;
