/**
 * The invariants that follow from {@code docs/spec.md}. The checks see the true state of the whole
 * world, and throw {@link ViolationException} at the first violation. {@link InvariantChecks} holds
 * the shared checks. Those that inspect a component belong to that component, or to the world.
 *
 * <ul>
 *   <li>Fencing and durability (I1, I4): {@link FenceCheck}, {@link KeyValueCheck}, {@link
 *       RecordCheck}, {@link ReplyCheck}.
 *   <li>Tokens (I2, I3, C-1): {@link GrantCheck}.
 *   <li>Reads (I6): {@link KeyValueCheck}, {@link RecordReadCheck}.
 *   <li>Leases and deadlines (I7, I9): {@link LeaseCheck}.
 *   <li>Leaders that survive outages (L-11, S-7): {@link OutageCheck}.
 *   <li>The start and end of work (I8, S-4): {@link CallbackCheck}, {@link PromotionCheck}.
 *   <li>Raft terms (I10): {@link RaftTermCheck}.
 *   <li>Liveness (I11, I12, L-3): {@link LivenessCheck}, {@link SuspicionCheck}.
 *   <li>Observers (I13): {@link ObserverCheck}.
 * </ul>
 *
 * <p>The simulation and the fault runs report violations under these ids. There is no I5.
 *
 * <ul>
 *   <li>I1: A fence accepts claims and writes in token order, and only from the election's holder.
 *   <li>I2: No token is granted twice.
 *   <li>I3: A later grant has a larger token.
 *   <li>I4: An acknowledged change took effect, a rejected one never does, and an unknown one does
 *       at most once.
 *   <li>I6: A linearizable read shows everything committed before it. A stale read is no older than
 *       it reports.
 *   <li>I7: Leases do not overlap, and no session expires while its client's lease is valid.
 *   <li>I8: Each start of work has one end, in order.
 *   <li>I9: A leader is told to stop by its deadline.
 *   <li>I10: A Raft term has at most one leader, and terms never go back.
 *   <li>I11: Once all faults have healed, each election has a leader and reads are answered.
 *   <li>I12: No leadership changes without a cause, and nothing spins.
 *   <li>I13: Observers get events in order and without gaps, or are told to resync.
 *   <li>I14: The servers' resource use stays flat under steady load (the {@code soak} benchmark).
 * </ul>
 */
@NullMarked
package dev.incumbent.lab.simulation.check;

import org.jspecify.annotations.NullMarked;
