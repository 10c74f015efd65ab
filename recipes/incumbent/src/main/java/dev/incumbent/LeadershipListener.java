package dev.incumbent;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;

/**
 * Receives the leadership events of an {@link Incumbent}, for example to record metrics or write
 * logs. To follow other replicas' leaderships too, use an {@code ElectionObserver}.
 *
 * <pre>{@code
 * incumbent.observe(new LeadershipListener() {
 *   @Override
 *   public void started(Leadership leadership) {
 *     log.info("leads {} with token {}", leadership.election(), leadership.token());
 *   }
 * });
 * }</pre>
 *
 * <p>Threads: methods are called on the work's thread, with no lock held. They delay the work, so
 * keep them short. Exceptions that they throw are logged and do not affect the leadership.
 */
public interface LeadershipListener {
  /** Called before a candidate joins an election, and each time before it rejoins. */
  default void stands(ElectionName election, CandidateName candidate) {}

  /** Called when the candidate has become the leader, just before its work starts. */
  default void started(Leadership leadership) {}

  /** Called when the work has thrown an exception, before {@link #ended}. */
  default void failed(Leadership leadership, Throwable failure) {}

  /**
   * Called after {@link #failed} if the work failed because a fence rejected a stale write (S-3).
   * Rejections that the work catches itself are not reported.
   */
  default void refused(Leadership leadership, StaleTokenException refusal) {}

  /** Called when a started leadership has ended and its work has returned. */
  default void ended(Leadership leadership, EndReason reason) {}
}
