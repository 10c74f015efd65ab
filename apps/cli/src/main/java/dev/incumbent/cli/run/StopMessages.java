package dev.incumbent.cli.run;

import dev.incumbent.cli.supervisor.CommandEnd;
import dev.incumbent.cli.supervisor.StopCause;
import dev.incumbent.cli.supervisor.TimeReading;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Describes why a command was stopped, for the log and the election's history. */
final class StopMessages {
  private StopMessages() {}

  /**
   * Describes why a command was stopped when its leadership ended or was about to.
   *
   * @param clocks a reading from before the stop
   */
  static String of(
      CommandEnd end, Leadership leadership, LeaseTimings timings, TimeReading clocks) {
    Optional<StopSignal.Cause> cause = leadership.stopSignal().cause();
    long gainedNanos = clocks.wallGainNanos(System::nanoTime);
    boolean leaseOver = cause.isEmpty() || cause.get() == StopSignal.Cause.LOST;
    if (end.stopCause().equals(Optional.of(StopCause.WALL_CLOCK))
        || (leaseOver && gainedNanos > timings.margin().toNanos())) {
      return "stopped because the wall clock jumped forward or the machine was suspended";
    }
    if (end instanceof CommandEnd.NotStarted
        && cause.isEmpty()
        && !leadership.remaining().isZero()) {
      return "this host took too long to start it";
    }
    boolean ranOutOfTime = end.stopCause().equals(Optional.of(StopCause.DEADLINE));
    return ranOutOfTime || cause.isEmpty() ? outage(leadership, timings) : of(cause.get());
  }

  /** Describes a planned stop: a handover, or the end of the maximum tenure. */
  static String planned(EndReason reason, CampaignConfig campaign) {
    return campaign
        .maxTenure()
        .filter(_ -> reason == EndReason.RESIGNED || reason == EndReason.CLOSED)
        .map(it -> "stopped because it reached its maximum tenure of " + JobSchedule.text(it))
        .orElseGet(() -> of(StopSignal.Cause.HANDOVER));
  }

  /** Describes the stop of the processes that remained after the command had ended. */
  static String leftovers(Duration linger) {
    return "stopped the processes that the command left running, so their work may be incomplete."
        + " Wait for them in the command; 'run' waits at most "
        + JobSchedule.text(linger)
        + " (--linger)";
  }

  /** Describes the processes that outlive a stopped command. */
  static String detached(List<Long> pids) {
    return "processes "
        + pids
        + " left the command's process group and are still running, possibly beside the next"
        + " leader. To have them stopped, start them in the foreground, without 'setsid'";
  }

  private static String of(StopSignal.Cause cause) {
    return switch (cause) {
      case LOST -> "stopped because the coordinator ended or did not renew its leadership";
      case WITHDRAWN -> "stopped because an operator revoked its leadership";
      case HANDOVER -> "stopped because the leadership is being handed over";
      case CLOSING -> "stopped because 'run' is exiting";
      case UNHEALTHY -> "stopped because its health check failed, or etcd is almost full";
    };
  }

  private static String outage(Leadership leadership, LeaseTimings timings) {
    Duration unanswered = Duration.ofNanos(timings.deadlineNanos(0)).minus(leadership.remaining());
    // After a pause of this process, a late renewal can succeed before the stop is reported.
    return unanswered.toSeconds() == 0
        ? "stopped because its lease could not be renewed in time"
        : "stopped because its lease could not be renewed for " + unanswered.toSeconds() + " s";
  }
}
