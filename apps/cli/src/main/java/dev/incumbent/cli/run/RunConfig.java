package dev.incumbent.cli.run;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings of {@code run}.
 *
 * @param campaign how it campaigns; the campaign finishes after a loss if {@code exitOnLoss}
 * @param linger how long other processes may remain after the command has ended by itself
 * @param patience how long to wait
 * @param exitOnLoss exit with 124 when the leadership is lost, instead of campaigning again
 * @param repetition when a run is skipped because of another
 * @param maxRuntime the time after which the command is stopped and counts as failed
 * @param fences the fences that {@code campaign} registers
 */
public record RunConfig(
    CampaignConfig campaign,
    List<String> command,
    LeaseTimings timings,
    Duration grace,
    Duration linger,
    Patience patience,
    boolean exitOnLoss,
    Repetition repetition,
    Optional<Duration> maxRuntime,
    RunFences fences) {
  public RunConfig {
    command = List.copyOf(command);
    requireGrace(timings, grace);
    if (linger.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "--linger '" + JobSchedule.text(linger) + "' is out of range: allowed 0 to 1h");
    }
    if (maxRuntime.filter(Duration::isZero).isPresent()) {
      throw new IllegalArgumentException("--max-runtime '0' is out of range: allowed 1ms to 365d");
    }
  }

  private static void requireGrace(LeaseTimings timings, Duration grace) {
    try {
      timings.requireGrace(grace);
    } catch (IllegalArgumentException e) {
      // From a TTL of 1 s, the default timings leave 490 ms of each second for the grace period.
      long seconds = grace.toMillis() / 490 + 1;
      String limit = seconds > 60 ? ". Over 60s needs the built-in cluster and its --max-ttl" : "";
      String ttl = seconds > 3_600 ? "" : ", or use --ttl " + seconds + "s" + limit;
      throw new IllegalArgumentException(e.getMessage() + ". Shorten --grace" + ttl, e);
    }
  }

  ElectionName election() {
    return campaign.election();
  }

  CandidateName candidate() {
    return campaign.candidate();
  }

  /**
   * How long to wait.
   *
   * @param turn for the leadership; empty for no limit
   * @param coordinator for a coordinator, while the command is not running; empty for no limit
   * @param writes the limit that the user set, which also applies to a store that rejects writes
   */
  public record Patience(
      Optional<Duration> turn, Optional<Duration> coordinator, Optional<Duration> writes) {}

  /**
   * When a run is skipped because of another run.
   *
   * @param once skip it if another candidate completed the command while this one waited
   * @param schedule skip it if a run has completed in this period
   * @param skipsUnknown also skip it if a run started in this period and its outcome is unknown
   * @param maxAttempts also skip it if this many runs have failed in this period
   * @param force never skip it; overrides the other settings
   */
  public record Repetition(
      boolean once,
      Optional<JobSchedule> schedule,
      boolean skipsUnknown,
      OptionalInt maxAttempts,
      boolean force) {
    public Repetition {
      if (skipsUnknown && schedule.isEmpty()) {
        throw new IllegalArgumentException(
            "--on-unknown 'skip' requires --every or --cron: "
                + "expected a period, such as --every 1d");
      }
      if (maxAttempts.isPresent() && (schedule.isEmpty() || maxAttempts.getAsInt() < 1)) {
        throw new IllegalArgumentException(
            "--max-attempts '"
                + maxAttempts.getAsInt()
                + "' is invalid: expected 1 or more, together with --every or --cron");
      }
    }

    /** Whether a completed run is recorded. A forced run must not move the next scheduled one. */
    boolean recordsCompletion() {
      return !force || schedule.filter(it -> it.anchor().isEmpty()).isEmpty();
    }

    /** Whether earlier runs can cause this one to be skipped. */
    boolean isLimited() {
      return once || schedule.isPresent();
    }
  }

  /** Whether the election is used as a lock, so that having no leader is normal. */
  boolean isLock() {
    return isScheduled() && repetition.schedule().isEmpty();
  }

  /**
   * Whether the options suggest that a scheduler such as cron started this process. Problems must
   * then be printed, so that the scheduler mails them.
   */
  boolean isScheduled() {
    return repetition.isLimited() || patience.turn().isPresent();
  }
}
