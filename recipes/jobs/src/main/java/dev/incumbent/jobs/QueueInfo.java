package dev.incumbent.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The rows of one queued job's name. Counting stops at {@value #MAX_COUNT}.
 *
 * @param application the one that handles the name; empty if it has no name, or none ever has
 * @param due how many rows are due and not running
 * @param failed how many rows are failed or unknown
 * @param oldestDue for how long the oldest due row has been due; zero if there is none
 * @param nextDue when the first waiting row is or was due
 */
public record QueueInfo(
    String name,
    String application,
    boolean paused,
    int due,
    int running,
    int failed,
    Duration oldestDue,
    Optional<Instant> nextDue) {
  /** A count of this value means at least as many. */
  public static final int MAX_COUNT = 10_000;
}
