package dev.incumbent.election;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * One period in which this replica leads an election or holds a lock. Your work receives it as an
 * argument. It has a stop signal, which asks the work to return, and a fencing token: a number that
 * is larger for each new leader, so that a store can reject the writes of an earlier one.
 *
 * <pre>{@code
 * incumbent.lead("mail", LeadOptions.defaults().fencedBy(database.fence()), leadership -> {
 *   while (!leadership.stopSignal().await(Duration.ofSeconds(1))) {
 *     relayOutbox(database); // a FencedDataSource, which checks the token
 *   }
 * });
 * }</pre>
 *
 * <p>There is deliberately no {@code isLeader()}, because the leadership can end between the check
 * and the action. Pass the token to a fenced store, or run the action with {@link #call}.
 *
 * <p>Guarantees: the token never changes, and the leadership expires at its deadline even if the
 * coordinator is unreachable (<a href="{@docRoot}/guarantees.html#S-6">S-6 and S-7</a>).
 *
 * <p>Thread-safe. No method blocks on the coordinator.
 */
public interface Leadership {
  ElectionName election();

  CandidateName candidate();

  /** Returns the fencing token. It is assigned with the grant and never changes. */
  FencingToken token();

  /** Returns the grant id, which a fenced write carries along with the token. */
  GrantId grant();

  /** Returns the cluster and election that issued the token. */
  TokenSpace space();

  /**
   * Returns the time left until the deadline, computed on each call (S-7). It is zero once the
   * deadline has passed or the leadership has ended.
   */
  Duration remaining();

  /**
   * Returns whether the coordinator has stopped acknowledging renewals: half of the validity gained
   * by the last acknowledged renewal has elapsed. In jeopardy, avoid starting new work, and finish
   * anything that must not be left half done.
   *
   * <p>The result is computed on each call. It becomes false again when a renewal is acknowledged.
   * It is also false once the deadline has passed or the leadership has ended; use {@link
   * #remaining} to detect that. With {@link CampaignConfig.Builder#surviveOutages}, the fences'
   * confirmation counts as a renewal.
   */
  boolean inJeopardy();

  /** Returns the signal that asks the work to stop. */
  StopSignal stopSignal();

  /**
   * Checks that the leadership is valid now. It can still end between this check and a later
   * effect, which only a fence can prevent (S-3).
   *
   * @throws dev.incumbent.error.LeadershipLostException if the leadership is no longer valid
   */
  void requireValid();

  /**
   * Declares why the work is about to return, for the history and for {@link LeaderTask#ended}. The
   * last call before the work returns takes effect, and only if the work had not already been asked
   * to stop. Does nothing if the coordinator's client does not support it.
   *
   * @param reason {@code LOST} if the work stopped early because it expected the deadline to pass;
   *     the candidate then rejoins the election as after any loss. {@code CLOSED} if something
   *     other than the coordinator stopped the work; the candidacy then finishes
   * @param why one human-readable line, truncated to 255 bytes; may be empty
   * @throws IllegalArgumentException if {@code reason} is neither {@code LOST} nor {@code CLOSED}
   */
  default void endsAs(EndReason reason, String why) {}

  /**
   * Ends this leadership as if its deadline had passed: it becomes invalid immediately, and the
   * stop signal is set with {@code LOST}. Once the work has returned, the election is released, and
   * the candidate rejoins it as after any loss, but after a short backoff. A fence calls this when
   * only a new leadership can write again.
   *
   * <p>Does nothing if the leadership has ended. The default only calls {@link #endsAs}.
   *
   * @param why one human-readable line, for the log and the history
   */
  default void giveUp(String why) {
    endsAs(EndReason.LOST, why);
  }

  /**
   * Like {@link #giveUp}, after a fence has rejected this leadership's token as stale. If that
   * keeps happening, the backoff grows to a minute, and {@link Coordinator#problems} reports it.
   * Fences call this through {@link dev.incumbent.fencing.WriterIdentity#rejected}.
   */
  default void giveUpAsStale(String why) {
    giveUp(why);
  }

  /**
   * Appends a note to the detail of this leadership's end, without changing the reason. The last
   * note before the work returns is kept, provided that the leader itself releases the election.
   *
   * @param note one line. The detail is limited to 255 bytes, and the rest of it is shortened to
   *     fit the note
   */
  default void annotateEnd(String note) {}

  /** Returns the last note that was passed to {@link #annotateEnd}, or an empty string. */
  default String endNote() {
    return "";
  }

  /**
   * Runs {@code work} under this leadership, on the calling thread. The leadership is not released
   * until the work has returned (S-5).
   *
   * @throws dev.incumbent.error.LeadershipLostException if the leadership is not valid or has been
   *     asked to stop; the work was not started
   * @throws Exception if the work throws it
   */
  <T> T call(Callable<T> work) throws Exception;

  /**
   * Returns an executor that runs every task on {@code pool} under this leadership, whichever
   * thread submits it. That also holds after the leadership has ended, so that the fence rejects
   * the task's writes (S-3). Tasks that are submitted to the pool directly are not affected.
   *
   * <p>Not guaranteed: that the release waits for the tasks (S-5). Wait for them in your work.
   */
  default Executor executor(Executor pool) {
    return work -> pool.execute(CurrentLeadership.bind(this, work));
  }

  /**
   * Like {@link #executor(Executor)}, for an executor service. Shutting the result down also shuts
   * down {@code pool}.
   */
  default ExecutorService executor(ExecutorService pool) {
    return new CurrentLeadership.WrappedExecutorService(pool, executor((Executor) pool));
  }
}
