package dev.incumbent.election;

import dev.incumbent.spi.Secrets;
import java.util.Locale;

/**
 * A reason why a service, job or shard is not working in this process (L-6). It does not affect
 * {@link CoordinatorHealth#canLead}.
 *
 * <p>Immutable and thread-safe.
 *
 * <p>Health details show it with the fields {@code problem}, {@code name} and {@code cause}. A lock
 * group is named {@code GROUP/lock/*}. For {@code @PerShard}, the cause names the shard that failed
 * last.
 *
 * @param name an election, such as {@code job/report}, a shard group, {@code jobs} for all jobs,
 *     {@code node} for an embedded node, or {@code coordinator} for the client's requests
 * @param cause human-readable; reduced to one line without passwords
 */
public record WorkProblem(Kind kind, String name, String cause) {
  public WorkProblem {
    cause = Secrets.mask(cause).replaceAll("[\\p{Cc}\\s]+", " ").strip();
  }

  /** Later versions may add kinds. */
  public enum Kind {
    /**
     * The latest call of the work threw an exception, or the embedded node has failed.
     *
     * <p>For a {@code @LeaderOnly} or {@code @PerShard} method without parameters, it ends with a
     * call that succeeds or is skipped. It is also reported if a shard's work threw three times in
     * a row, or a bound component failed or did not stop in time, until 2 minutes after the last
     * failure. Under the name {@code locks}, the sweep has failed three times in a row, and has not
     * succeeded since. Under {@code crash-detection}, the database that was given to {@code
     * Incumbent.detectCrashesIn} has not been able to detect a crash for 20 s.
     *
     * <p>It is also reported for 2 minutes if a fence has ended three leaderships of an election as
     * stale, each within an hour of the previous one.
     */
    FAILING,
    /** A call is still running after its leadership has ended. */
    ABANDONED,
    /**
     * The application's scheduler has no thread to call the work.
     *
     * <p>Either an abandoned call blocks scheduled methods, or the scheduler of a method without
     * {@code cron} has had no free thread for a minute. It ends when that call returns, or a thread
     * is free.
     */
    SCHEDULER_BLOCKED,
    /**
     * A candidate was elected, but could not claim its fence.
     *
     * <p>It ends when the fence works, or after a minute if no check can tell.
     */
    CANNOT_CLAIM,
    /**
     * The work cannot start here, as when the job table cannot be read or a health check fails.
     *
     * <p>It is also reported while a due job cannot start, a service lacks a permission, other
     * members have another shard count, or an agent's workers describe a job differently. A replica
     * that was switched off reports it while no other has served an election or a {@code @PerShard}
     * group for 20 s. The agent reports it for 2 minutes after it has rejected a service, a job or
     * a token, and while one of its standbys cannot lead.
     */
    CANNOT_START,
    /**
     * A call has been running far longer than its successful ones did, or may never return. Also a
     * request to the coordinator that has waited for longer than a lease.
     *
     * <p>A method or job is slow after a minute and three times its usual maximum. A minute alone
     * suffices for the start of a bound component, for a leadership listener, and for a method that
     * blocks its election's other work after its stop signal. A database call is slow if it may be
     * waiting for a vanished primary. The problem ends with the call or the request. The agent
     * reports work whose asyncio event loop has not answered for a minute.
     *
     * <p>The usual maximum is the second longest success, or the only one. It is taken from a job's
     * newest 100 runs, or a method's newest 100 successes on this replica. Work without such a
     * success is never slow. The tools' problem {@code slow} follows the same rule.
     */
    SLOW,
    /**
     * A job's row has gone back, after a restore or a failover, or its pause was deleted.
     *
     * <p>It ends after an hour.
     */
    ROLLED_BACK,
    /**
     * A job has run at an instant that its schedule lacks by this process's time zone data.
     *
     * <p>It ends after an hour.
     */
    ZONE_MISMATCH,
    /**
     * The application's code or configuration loses work, or leaves a write unfenced.
     *
     * <p>The cause names the change to make, and is logged once as a warning. The name can also be
     * a lock, a bean, a library, {@code locks}, {@code async}, {@code scheduler} or {@code
     * reactor}.
     *
     * <p>Tasks that were rejected after their work had ended are reported until an hour after the
     * last one, for at most 100 elections and lock groups. At most 100 other misuses are reported,
     * each until a restart.
     */
    MISUSE,
    /** The work continues without the coordinator, and only its fences confirm it (L-11). */
    SURVIVING_OUTAGE;

    /** Returns the name in health details and metrics, such as {@code cannot-claim}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
