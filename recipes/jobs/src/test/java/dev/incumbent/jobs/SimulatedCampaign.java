package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.polling.JobCampaign;
import dev.incumbent.jobs.internal.runner.JobRunner;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobPlan.Leader;
import dev.incumbent.jobs.internal.schedule.JobPlan.Step;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A model of the election and the fence, and of the threads of {@code JobCandidate} and {@link
 * JobRunner}, a round trip at a time.
 */
final class SimulatedCampaign implements JobCampaign {
  private enum Phase {
    WAITING,
    ELECTED,
    RUNNING,
    LEAVING,
    FINISHED
  }

  private final JobSimulation world;
  private final SimulatedReplica replica;
  private final JobPlan plan;
  private final Optional<ReleasedPlan> released;
  private final Kind kind;
  private final Instant since;
  private Phase phase = Phase.WAITING;
  private long token;
  private long dueNanos;
  private boolean foundOccupied;
  private @Nullable Throwable error;

  SimulatedCampaign(JobSimulation world, SimulatedReplica replica, Kind kind, long dueNanos) {
    this.world = world;
    this.replica = replica;
    this.kind = kind;
    this.dueNanos = dueNanos;
    plan = replica.plan();
    released = replica.released;
    since = world.time;
    replica.next(this::enter);
  }

  private void enter() {
    if (phase != Phase.WAITING) {
      return;
    }
    boolean seesExpiry = !world.observesExpiry || !world.time.isBefore(since.plus(world.lease));
    if (world.holder.filter(it -> it.hasLease() || !seesExpiry).isEmpty()) {
      world.holder = Optional.of(replica);
      replica.renewLease();
      token = ++world.granted;
      replica.next(this::claim);
    } else if (kind == Kind.STANDBY) {
      replica.later(world.standbyDelay.get(), this::enter);
    } else {
      foundOccupied = true;
      finish();
    }
  }

  private void claim() {
    world.claimed = Math.max(world.claimed, token);
    if (phase != Phase.WAITING) {
      return;
    }
    phase = Phase.ELECTED;
    if (untilDue().toNanos() > 0) {
      world.invariants.electedAhead(world.time, world.time.plus(untilDue()));
      if (world.oneIn(10)) {
        // Few of the regular faults would fall into these seconds.
        world.after(untilDue().dividedBy(2), world::injectFault);
      }
    }
    replica.later(untilDue(), this::start);
  }

  /** A leader waits by its own clock, whatever the database's does. */
  private Duration untilDue() {
    return Duration.ofNanos(Math.max(0, dueNanos - world.nanos()));
  }

  private void start() {
    if (phase == Phase.ELECTED && replica.freeSlots() == 0) {
      resign();
    } else if (phase == Phase.ELECTED) {
      phase = Phase.RUNNING;
      replica.next(() -> step(new Leader(plan.replica(), token)));
    }
  }

  private void step(Leader leader) throws SQLException {
    Reading reading = world.read();
    JobRow row = reading.rows().get(JobSimulation.JOB);
    boolean isClosed = replica.hold().isClosed(plan.answersRequest(row, reading.now()));
    Optional<Step> step =
        isClosed
            ? Optional.empty()
            : released.isPresent()
                ? released.get().step(world.connection, reading.now(), leader)
                : plan.step(row, reading.now(), leader);
    step.ifPresent(it -> world.invariants.steps(replica.hold(), row, it.row()));
    Duration skewAtRead = world.skew;
    Instant readAt = world.time;
    if (step.isPresent() && world.oneIn(30)) {
      world.cancel();
    }
    replica.next(() -> {
      if (step.isEmpty() || world.claimed != leader.token()) {
        resign();
        return;
      }
      world.connection.setAutoCommit(false);
      boolean written =
          released.isPresent()
              ? released.get().write(world.forWriting(), row, step.get(), 3)
              : world.table.write(world.forWriting(), row, step.get(), 3);
      world.connection.setAutoCommit(true);
      if (written) {
        world.invariants.decided(readAt, world.time);
        plan.secondary()
            .ifPresent(it -> world.invariants.secondaryWrote(it.delay(), plan.job(), step.get()));
        world.invariants.checkRetryYield(plan.job(), step.get());
        world.invariants.wrote(world.time, skewAtRead, row, step.get());
        if (row.isRunning()) {
          world.repeats.tookOver(step.get().runs().getFirst(), released.isPresent());
        }
      }
      if (world.oneIn(30)) {
        world.invariants.note(world.time, "the reply to the commit is lost");
        error = new SQLException("The connection was lost.");
        resign();
      } else if (written && step.get().row().isRunning()) {
        replica.next(() -> attempt(step.get().row().latest().orElseThrow()));
      } else {
        replica.next(() -> step(leader));
      }
    });
  }

  private void attempt(RunRecord run) throws SQLException {
    if (world.isFaulty() && world.attempts.nextInt(20) == 0) {
      replica.next(() -> end(run, run.startedAt(), Optional.of(End.NOT_STARTED), false));
      return;
    }
    boolean commits = world.transactional && world.attempts.nextInt(6) == 0;
    world.invariants.note(
        world.time, "the code runs" + (commits ? ", and commits separately" : ""));
    // A stalled runner can start after its takeover, which has already counted its effect.
    RunRecord stored = world.read().rows().get(JobSimulation.JOB).latest().orElseThrow();
    if (stored.token() == run.token() && stored.state() == RunState.RUNNING) {
      world.repeats.codeRuns(run, commits);
    }
    Duration duration = world.oneIn(12) ? world.seconds(600) : world.seconds(10);
    replica.later(
        duration,
        () -> replica.next(() -> end(run, run.startedAt().plus(duration), pickEnd(), commits)));
  }

  /** Empty for a success. */
  private Optional<End> pickEnd() {
    return switch (world.isFaulty() ? world.random.nextInt(10) : -1) {
      case 0, 1 -> Optional.of(End.FAILED);
      case 2 -> Optional.of(End.TIMED_OUT);
      case 3 -> Optional.of(world.attempts.nextBoolean() ? End.CUT_SHORT : End.STOPPED_AT_SIGNAL);
      default -> Optional.empty();
    };
  }

  private void end(RunRecord run, Instant now, Optional<End> end, boolean hasCommitted)
      throws SQLException {
    Commits commits = hasCommitted ? Commits.SEPARATE : Commits.NONE;
    RunRecord result =
        end.map(it ->
                released.isPresent()
                    ? released.get().ended(run, now, it, hasCommitted)
                    : plan.ended(run, now, it, commits, "It ended."))
            .orElse(Runs.succeeded(run, now));
    // The model of the fence rejects a stale result only until the takeover is in the table. From
    // then on, the statement itself must reject it.
    if (world.claimed != run.token()
        && world.read().rows().get(JobSimulation.JOB).latest().equals(Optional.of(run))) {
      resign();
      return;
    }
    boolean written =
        world.transactional && result.state() == RunState.SUCCEEDED
            ? world.table.complete(world.forWriting(), run, result)
            : world.table.updateRun(world.forWriting(), run, result);
    if (written) {
      end.ifPresent(it -> world.repeats.recorded(result, it, released.isPresent()));
      world.invariants.ended(world.time, result);
      if (result.state() == RunState.SUCCEEDED) {
        world.succeeded.add(result.scheduledFor());
      }
    }
    resign();
  }

  private void resign() {
    phase = Phase.LEAVING;
    replica.next(this::finish);
  }

  private void finish() {
    phase = Phase.FINISHED;
    world.holder = world.holder.filter(it -> it != replica);
    replica.ended(this);
  }

  @Override
  public void dueBy(long nanos) {
    if (nanos < dueNanos) {
      dueNanos = nanos;
      replica.later(untilDue(), this::start);
    }
  }

  @Override
  public void withdraw() {
    if (isCampaigning() || isElected()) {
      resign();
    }
  }

  @Override
  public void drain() {
    withdraw();
  }

  @Override
  public boolean isAhead() {
    return kind == Kind.AHEAD && (isCampaigning() || isElected());
  }

  @Override
  public boolean isCampaigning() {
    return phase == Phase.WAITING;
  }

  @Override
  public boolean isElected() {
    return phase == Phase.ELECTED;
  }

  @Override
  public boolean isFinished() {
    return phase == Phase.FINISHED;
  }

  @Override
  public boolean foundOccupied() {
    return foundOccupied;
  }

  @Override
  public @Nullable Throwable error() {
    return error;
  }

  @Override
  public long dueNanos() {
    return dueNanos;
  }
}
