package dev.incumbent.internal;

import dev.incumbent.election.Preference;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;

/** How long a preferred candidate waits, in the terms of {@code run}, the agent and the starter. */
public final class PreferenceWait {
  /** Applies if only the delay is given. */
  public static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(5);

  private PreferenceWait() {}

  /** Explains the wait, with the names under which the user sets its two parts. */
  public static String describe(int priority, Preference it, String after, String interval) {
    boolean isInterval = it.interval().compareTo(it.after()) > 0;
    return "takes over from a leader with a priority below %s after %s: it must have campaigned for %s (%s), and have seen that leader for %s (%s)"
        .formatted(
            priority,
            JobSchedule.text(isInterval ? it.interval() : it.after()),
            JobSchedule.text(it.after()),
            after,
            JobSchedule.text(it.interval()),
            interval);
  }
}
