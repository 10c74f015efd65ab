package dev.incumbent.election;

import dev.incumbent.spi.Secrets;
import java.util.Locale;

/**
 * A reason why a service, job or shard is not working in this process (L-6). It does not affect
 * {@link CoordinatorHealth#canLead}.
 *
 * <p>Immutable and thread-safe.
 *
 * @param name an election, such as {@code job/report}, a shard group, {@code jobs} for all jobs, or
 *     {@code coordinator} for the client's requests
 * @param cause human-readable; reduced to one line without passwords
 */
public record WorkProblem(Kind kind, String name, String cause) {
  public WorkProblem {
    cause = Secrets.mask(cause).replaceAll("[\\p{Cc}\\s]+", " ").strip();
  }

  /** Later versions may add kinds. */
  public enum Kind {
    /** The latest call of the work threw an exception. */
    FAILING,
    /** A call is still running after its leadership has ended. */
    ABANDONED,
    /** The application's scheduler has no thread to call the work. */
    SCHEDULER_BLOCKED,
    /** A candidate was elected, but could not claim its fence. */
    CANNOT_CLAIM,
    /** The work cannot start here, as when the job table cannot be read or a health check fails. */
    CANNOT_START,
    /**
     * A call has been running far longer than its successful ones did, or may never return. Also a
     * request to the coordinator that has waited for longer than a lease.
     */
    SLOW,
    /** A job's row has gone back, after a restore or a failover, or its pause was deleted. */
    ROLLED_BACK,
    /** A job has run at an instant that its schedule lacks by this process's time zone data. */
    ZONE_MISMATCH,
    /** The application's code or configuration loses work, or leaves a write unfenced. */
    MISUSE,
    /** The work continues without the coordinator, and only its fences confirm it (L-11). */
    SURVIVING_OUTAGE;

    /** Returns the name in health details and metrics, such as {@code cannot-claim}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
