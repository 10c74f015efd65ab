package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One candidate's participation in one election. It starts with {@link Coordinator#campaign}. It
 * ends when it is closed, when its work returns without being asked to stop, or when its leadership
 * is lost and it is configured to finish after a loss.
 *
 * <p>Thread-safe.
 */
public interface Candidacy extends AutoCloseable {
  /** Returns the current leadership, if this candidate holds one and its work has started. */
  Optional<Leadership> findLeadership();

  /**
   * Hands the leadership over to the named candidate (L-4). The work is asked to stop. When it has
   * returned, the successor is elected, or the next waiting candidate if the successor has left in
   * the meantime. This candidate then rejoins the election. If no candidate with that name is
   * waiting at the time of the call, the work continues undisturbed.
   *
   * @return a stage that completes when the leadership has been released. It fails with an {@code
   *     IncumbentException} if this candidate is not the leader, or with the code {@code NOT_FOUND}
   *     if no candidate with that name is waiting. With {@code OUTCOME_UNKNOWN}, the request may
   *     have stopped this leader or, if it arrived late, a later one
   */
  CompletionStage<Void> handOver(CandidateName successor);

  /**
   * Does a {@link #handOver} to the first waiting candidate, except those with the lowest possible
   * priority. If there is none, the work continues undisturbed. This candidate can be elected
   * again, for example if its successor has died unnoticed.
   *
   * <p>The work may call this method, but must not wait for the stage, which waits for the work.
   *
   * <p>It fails in a paused election, and while the coordinator is unavailable.
   *
   * @return a stage like that of {@link #handOver}. It fails with the code {@code NOT_FOUND} if
   *     there is no successor
   */
  CompletionStage<Void> stepDown();

  /**
   * Schedules a {@link #handOver} after a delay, for example ahead of a maintenance window. The
   * work continues until then. The delay is measured on the client's monotonic clock.
   *
   * @param delay 0 to 365 days
   * @return a stage like that of {@link #handOver}. It also fails with an {@code
   *     IncumbentException} if the current leadership ends before the delay has passed
   */
  CompletionStage<Void> handOverAfter(Duration delay, CandidateName successor);

  /**
   * Keeps this candidate's {@link Preference} from requesting a hand-over for the given time, for
   * example before you hand over because its work keeps failing. It remains a candidate with its
   * priority, so it is still elected if the election becomes vacant. A later call never shortens
   * the time. It has no effect without a preference.
   *
   * @param delay 0 to 365 days, on the client's monotonic clock
   */
  void deferPreference(Duration delay);

  /**
   * Replaces the metadata that observers see for this candidate, whether it is waiting or leading,
   * now or later. Wait for one update to complete before you start the next, because concurrent
   * updates can take effect in either order.
   *
   * @param metadata at most 4 KiB
   * @return a stage that completes when the coordinator has the new metadata. If the candidate is
   *     not campaigning at the moment, it completes immediately and the metadata is sent with the
   *     next campaign. It fails with an {@code IncumbentException} if the update is rejected or the
   *     candidacy has ended. Rejected metadata is never sent with a later campaign
   */
  CompletionStage<Void> updateMetadata(Bytes metadata);

  /**
   * Returns a stage that completes when the candidacy has ended and its last work has returned. The
   * result is the reason that its last leadership ended, or empty if it never led.
   *
   * <p>Under {@code Incumbent.lead}, work that throws an exception is retried, so the stage stays
   * incomplete. Under {@link Coordinator#campaign}, it fails with an exception that the work threw
   * before its stop signal.
   *
   * <p>When the stage completes, the release may still be in flight ({@link Coordinator#close}
   * waits for it), but the same candidate can campaign again immediately.
   *
   * <p>Each returned stage stays on the heap until it completes, so do not call this in a loop.
   */
  CompletionStage<Optional<EndReason>> finished();

  /**
   * Ends the candidacy. A leader sets the stop signal, waits for the work to return and at most 20
   * s for its tasks (S-3), and releases the leadership with the reason {@link EndReason#RESIGNED}.
   * A waiting candidate leaves the queue. If the work does not return within the drain bound, the
   * leadership is abandoned and this method returns. An interrupt flag that is already set does not
   * shorten the wait, and is restored. Idempotent.
   */
  @Override
  void close();
}
