/**
 * One election's record, as one client sees it. This package decides when the record is read
 * ({@code PollSchedule}), whether a read is current, stale or a rollback ({@code RecordKnowledge}),
 * when another client's lease has expired ({@code ObservedDeadlines}), what the next write contains
 * ({@code WritePlanner}), and what the client is told ({@code ReportedState}).
 *
 * <p>It may use the packages {@code heartbeat}, {@code call} and {@code step}, and it computes each
 * new record with the rules in {@code core.machine}. It never looks at another election. The
 * elections of a client share only its {@code LocalSession}, its {@code AdvertisedLock} and the
 * lower layers.
 *
 * <p>It also decides whether a write with a lost reply took effect ({@code UnconfirmedWrites}),
 * whose turn it is ({@code TakeoverOrder}), how a distant client wins a race ({@code
 * YieldRequests}), who cleans up when no candidate is left ({@code DeadProcessWatch}), and when
 * another session's quiescent record may be written ({@code HeartbeatGate}).
 *
 * <p>Start with the state table of {@link dev.incumbent.core.records.sync.RecordSync}, and its
 * method {@code step}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records.sync;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
