/**
 * Elections on any store that supports compare-and-set on a record. This is the pure protocol that
 * all {@link dev.incumbent.store.LeaseStore} adapters share. It has five layers, and each uses only
 * those below it:
 *
 * <pre>
 * package    decides
 * (this)     what concerns the whole client: its session, renewals, queries and observers
 * sync       when one election's record is read, what to believe of it, and what to write
 * heartbeat  how one write renews many idle records, and how a standby times that
 * call       when a call may start, who gets its result, and what the replies say of the store
 * step       nothing: the events, the actions, and the context of one event
 * </pre>
 *
 * <p>This package is the client's <i>private node</i>. It answers the client's messages as a
 * cluster node would, and decides everything that spans elections: when a renewal is acknowledged
 * ({@code RenewalRounds}), which holders have crashed ({@code CrashDetector}), and whether the
 * store is reachable. It reads records for queries, but never writes one: it hands a request to the
 * election's {@code RecordSync}.
 *
 * <p>{@code LockSweep} frees the locks of dead holders. {@code RecordLength}, in {@code
 * core.machine}, decides what a full record drops. Sessions with different leases share a store
 * through the client's {@code SharedStore}. {@code StoreReachability} decides whether the store is
 * down.
 *
 * <p>Start with {@link dev.incumbent.core.records.RecordCoordinator#on}. An event first only
 * changes state, and marks the records that it concerns. Then each part <i>settles</i>: it starts
 * whatever has become due.
 *
 * <p>These words have one meaning in all five packages:
 *
 * <ul>
 *   <li>An <i>event number</i> counts the events that this node has handled, from 1. It orders what
 *       a clock cannot, such as a request and a read in the same nanosecond. The name of such a
 *       field ends in {@code Event}, and 0 means never.
 *   <li>A name that ends in {@code Nanos} is a duration, or a reading of this process's monotonic
 *       clock. A <i>timestamp</i> is a reading of some process's wall clock, and never ends a
 *       lease.
 *   <li>A <i>turn</i> is the time that a waiter has to take a vacant election.
 * </ul>
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
