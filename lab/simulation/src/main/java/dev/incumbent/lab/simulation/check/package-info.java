/**
 * The invariants, under their ids in {@code docs/spec.md}. The checks see the true state of the
 * whole world, and throw {@link ViolationException} at the first violation. {@link InvariantChecks}
 * holds the shared checks. Those that inspect a component belong to that component, or to the
 * world.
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
 */
@NullMarked
package dev.incumbent.lab.simulation.check;

import org.jspecify.annotations.NullMarked;
