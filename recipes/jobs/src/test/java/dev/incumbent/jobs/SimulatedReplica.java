package dev.incumbent.jobs;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.jobs.JobSimulation.Action;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.polling.JobCampaign;
import dev.incumbent.jobs.internal.polling.JobDispatcher;
import dev.incumbent.jobs.internal.polling.JobDispatcher.Poll;
import dev.incumbent.jobs.internal.polling.JobLoad;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.ScheduleWriteBack;
import dev.incumbent.jobs.internal.schedule.SecondaryDelay;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;

/**
 * One process with one job. It hosts the real {@link JobDispatcher}, as {@code JobScheduler} does.
 */
final class SimulatedReplica implements JobDispatcher.Host, JobDispatcher.Job {
  private static final int SLOTS = 10;

  final int slot;
  final Optional<ReleasedPlan> released;
  private final JobSimulation world;
  private final JobPlan plan;
  private final JobDispatcher dispatcher;
  private final ScheduleWriteBack writeBack;
  private final NavigableSet<Instant> polls = new TreeSet<>();
  private Optional<JobRow> polled = Optional.empty();
  private Optional<JobCampaign> campaign = Optional.empty();
  private boolean alive = true;
  private boolean drained;
  private JobHold hold = JobHold.NONE;
  private boolean isWoken;
  private boolean isSleeping;
  private long alarms;
  private Instant stalledUntil = Instant.MIN;
  private Instant busyUntil = Instant.MIN;
  private Instant leaseEnds = Instant.MAX;

  SimulatedReplica(JobSimulation world, int slot, JobDefinition job) {
    this.world = world;
    this.slot = slot;
    // As long as the schedules allow, so that polls and faults fall into it.
    SecondaryDelay delay = new SecondaryDelay(Duration.ofSeconds(30));
    plan =
        new JobPlan(
            job, "replica " + slot, Optional.of(delay).filter(_ -> slot < world.secondaries));
    released =
        world
            .release
            .filter(_ -> world.attempts.nextBoolean())
            .map(it -> new ReleasedPlan(it, plan));
    writeBack = new ScheduleWriteBack(job);
    Random random = new Random(world.random.nextLong());
    dispatcher =
        new JobDispatcher(
            this, new JobLoad(), random, world.pollInterval, SLOTS, world.maxElectedAhead);
    world.setInService(this, true);
    next(() -> deploy(this::start));
  }

  private void start() throws SQLException {
    dispatcher.add(this, world.nanos());
    if (hold == JobHold.NONE && world.oneIn(4)) {
      setHold(JobHold.STARTING);
      world.after(
          world.seconds(120), () -> setHold(hold == JobHold.STARTING ? JobHold.NONE : hold));
    }
    poll();
  }

  /** Returns whether it was running. */
  boolean stop() {
    boolean wasAlive = alive;
    if (wasAlive) {
      note("crashes");
      alive = false;
      leaseEnds = world.time.plus(world.lease);
      world.setInService(this, false);
    }
    return wasAlive;
  }

  void stall(Duration duration) {
    note("stalls for " + duration);
    stalledUntil = world.time.plus(duration);
    leaseEnds = world.time.plus(world.lease);
  }

  /** Other jobs take all its slots. The end of their campaigns wakes it. */
  void fillSlots(Duration duration) {
    note("has no slot for " + duration);
    busyUntil = world.time.plus(duration);
    later(duration, this::wake);
  }

  void setDrained(boolean value) {
    if (alive) {
      note(value ? "drains" : "joins");
      drained = value;
      dispatcher.setDrained(value);
      if (!value) {
        world.setInService(this, true);
      }
      wake();
    }
  }

  void setHold(JobHold value) {
    note("has the hold " + value);
    hold = value;
    wake();
  }

  @Override
  public JobHold hold() {
    return hold;
  }

  boolean hasLease() {
    return world.time.isBefore(leaseEnds);
  }

  void renewLease() {
    leaseEnds = Instant.MAX;
  }

  /** Continues after a round trip, which can be slow, or in which the leader's process can fail. */
  void next(Action action) {
    if (world.holder.equals(Optional.of(this)) && world.oneIn(60)) {
      if (world.random.nextBoolean()) {
        world.restart(this, world.seconds(60));
      } else {
        stall(world.seconds(200));
      }
    }
    later(world.oneIn(30) ? world.seconds(40) : world.roundTrip.get(), action);
  }

  void later(Duration delay, Action action) {
    world.after(
        delay,
        () -> {
          if (alive && world.time.isBefore(stalledUntil)) {
            later(Duration.between(world.time, stalledUntil), action);
          } else if (alive) {
            action.run();
          }
        });
  }

  private void deploy(Action then) throws SQLException {
    Reading reading = world.read();
    JobRow row = reading.rows().get(JobSimulation.JOB);
    if (row == null) {
      world.table.insertJob(world.forWriting(), plan.created(0, reading.now()));
      world.invariants.replicaStarted(world.time, world.time);
      next(then);
      return;
    }
    Instant readAt = world.time;
    Optional<JobRow> changed = plan.deployed(row, reading.now());
    next(() -> {
      if (changed.isEmpty() || world.table.updateJob(world.forWriting(), changed.get())) {
        world.invariants.replicaStarted(readAt, world.time);
        next(then);
      } else {
        next(() -> deploy(then));
      }
    });
  }

  private void poll() throws SQLException {
    if (drained && campaign.stream().allMatch(JobCampaign::isFinished)) {
      // Only now is nothing under way that it began in service.
      world.setInService(this, false);
    }
    isWoken = false;
    List<JobDispatcher.Job> jobs = dispatcher.startPoll(world.nanos());
    Reading reading = world.read();
    JobRow row = reading.rows().get(JobSimulation.JOB);
    world.invariants.polled(polled.orElse(row), row, reading.now());
    polled = Optional.of(row);
    Instant readAt = world.time;
    next(() -> {
      dispatcher.polled(jobs, new Poll(reading, world.nanos()));
      switch (dispatcher.takeUpkeep(this, world.nanos())) {
        case NONE -> endPoll();
        case CHECK -> next(() -> check(row, reading.now(), readAt));
        case DEPLOY -> rejoin();
      }
    });
  }

  private void rejoin() throws SQLException {
    if (world.rejoinsFail || world.oneIn(5)) {
      dispatcher.deployFailed(this, new SQLException("The database is down."), world.nanos());
      endPoll();
      return;
    }
    writeBack.reset();
    polls.clear();
    wake();
    deploy(this::endPoll);
  }

  private void check(JobRow row, Instant now, Instant readAt) throws SQLException {
    Optional<JobRow> rewound = JobPlan.rewound(row, now);
    if (rewound.isEmpty() || world.table.updateJob(world.forWriting(), rewound.get())) {
      world.invariants.noticedClock(readAt);
    }
    if (rewound.isEmpty()) {
      restoreSchedule(row, now, readAt);
    }
    endPoll();
  }

  private void restoreSchedule(JobRow row, Instant now, Instant readAt) throws SQLException {
    boolean hasConflict = world.read().rows().get(JobSimulation.JOB).revision() != row.revision();
    Optional<JobRow> restored =
        writeBack.polled(row, now, Duration.between(JobSimulation.START, readAt).toNanos());
    if (!hasConflict && now.equals(readAt)) {
      world.invariants.sawDue(JobSimulation.intended(plan.job()), readAt);
    }
    if (restored.isPresent() && world.table.updateJob(world.forWriting(), restored.get())) {
      world.invariants.note(
          world.time, "replica " + slot + " stores '" + restored.get().schedule() + "'");
      world.invariants.decided(readAt, world.time);
      writeBack.reset();
    }
    polls.add(readAt);
    Instant earlier = polls.floor(readAt.minusSeconds(10));
    if (earlier != null && !hasConflict) {
      world.invariants.polledAgain(earlier, world.time);
    }
  }

  private void endPoll() throws SQLException {
    dispatcher.endPoll(false, world.nanos());
    sleep();
  }

  private void sleep() throws SQLException {
    long waitNanos = dispatcher.advance(isWoken, world.nanos());
    isWoken = false;
    isSleeping = waitNanos > 0;
    if (isSleeping) {
      // The table keeps milliseconds.
      setAlarm(Duration.ofMillis((waitNanos + 999_999) / 1_000_000));
    } else {
      poll();
    }
  }

  void ended(JobCampaign finished) {
    if (dispatcher.wakes(finished, world.nanos())) {
      wake();
    }
  }

  private void wake() {
    isWoken = true;
    if (isSleeping) {
      setAlarm(Duration.ZERO);
    }
  }

  private void setAlarm(Duration delay) {
    long alarm = ++alarms;
    later(
        delay,
        () -> {
          if (alarm == alarms) {
            sleep();
          }
        });
  }

  private void note(String event) {
    world.invariants.note(world.time, plan.replica() + " " + event);
  }

  @Override
  public JobCampaign campaign(JobCampaign.Kind kind, long dueNanos) {
    note("campaigns: " + kind);
    world.invariants.campaigns(drained, hold, campaign.stream().allMatch(JobCampaign::isFinished));
    campaign = Optional.of(new SimulatedCampaign(world, this, kind, dueNanos));
    return campaign.get();
  }

  @Override
  public int freeSlots() {
    return world.time.isBefore(busyUntil) ? 0 : SLOTS;
  }

  @Override
  public CoordinatorHealth.State coordinatorState() {
    return CoordinatorHealth.State.AVAILABLE;
  }

  @Override
  public void warn(String message, boolean isRepeated) {
    note("warns: " + message);
  }

  @Override
  public JobPlan plan() {
    return plan;
  }

  @Override
  public Optional<Duration> findLease(Instant at) {
    return Optional.of(world.lease);
  }

  @Override
  public boolean isRetired() {
    return false;
  }

  @Override
  public boolean hasTooManyHungThreads() {
    return false;
  }

  @Override
  public void setObstacle(Optional<String> detail) {}
}
