package dev.incumbent.internal.leader;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import java.util.List;
import java.util.Optional;

/**
 * What the declaration of a {@code @LeaderOnly} method says, in either framework. A bound component
 * and a {@code @PerShard} method are described in the same way.
 *
 * @param isSkipped whether a call on a standby does nothing, because no caller needs its result
 * @param isJob whether its failures are the replica's own, and not caused by a caller's arguments
 * @param listener the name of the annotation that delivers messages to it
 * @param fences the names of its fence beans, sorted
 */
public record LeaderOnlyMethod(
    String name,
    String election,
    Schedule schedule,
    boolean isSkipped,
    boolean isJob,
    CatchUp catchUp,
    Timing timing,
    Optional<String> listener,
    List<String> fences) {

  private static final String NOT_EVALUATED =
      "The election of %s is named '%s', but #{...} is not evaluated. Use a property placeholder, ${...}. That renames the election, so stop all replicas before you deploy it.";

  /** Whether the framework's scheduler calls a method in this replica. */
  public enum Schedule {
    /** It has no {@code @Scheduled}. */
    NONE,
    /** It has, but scheduling is not enabled or its schedule is turned off. */
    OFF,
    ON
  }

  /** Whether a replica repeats a skipped call when it becomes the leader. */
  public enum CatchUp {
    /** No, except for a cron tick that {@link TickRecords} shows to have run nowhere. */
    NEVER,
    /** Yes: its schedule counts from this replica's start. */
    SCHEDULED,
    /** Yes, for an hour: it is called once, when this replica starts. */
    STARTUP
  }

  /**
   * How it uses its scheduler.
   *
   * @param scheduler the scheduler's qualifier, or empty for the default one
   * @param isOnce whether it is scheduled with only an initial delay
   * @param crons its cron schedules; none if one of them fires more than once a minute
   */
  public record Timing(
      String scheduler,
      boolean hasFixedDelay,
      boolean isOnce,
      boolean isAsync,
      List<CronTicks.Trigger> crons) {
    public static final Timing NONE = new Timing("", false, false, false, List.of());
  }

  /** Returns the name of an election, unless it has an expression that nothing evaluates. */
  public static String requireEvaluated(String election, String user) {
    if (election.contains("#{")) {
      throw new IllegalStateException(NOT_EVALUATED.formatted(user, election));
    }
    return election;
  }

  /** The leadership of its election under which this thread already works. */
  public Optional<Leadership> findOwnLeadership() {
    return LeadershipFrame.findBeyondLocks().filter(this::isOwn);
  }

  boolean isOwn(Leadership leadership) {
    return leadership.election().composed().equals(new ElectionName(election).composed());
  }

  public String scheduler() {
    return timing.scheduler();
  }

  /** Whether the framework calls it only once in this replica. */
  boolean isCalledOnce() {
    return catchUp == CatchUp.STARTUP || timing.isOnce();
  }
}
