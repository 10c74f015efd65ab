package dev.incumbent.jobs;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobInvariants.Coverage;
import dev.incumbent.jobs.JobPlan.Leader;
import dev.incumbent.jobs.JobPlan.Step;
import dev.incumbent.jobs.JobTable.Reading;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three replicas of one job, and sometimes a canary, in virtual time, on one thread. The decisions
 * are {@link JobPlan}'s, and the SQL is {@link JobTable}'s, on H2 in memory. The election, the
 * fence and the threads are models. {@link JobInvariants} judges what happens.
 */
final class JobSimulation {
  static final String PLAIN_SEEDS = "seeds without clock faults or skips";

  private static final String JOB = "job";
  private static final String URL = "jdbc:h2:mem:;QUERY_CACHE_SIZE=32";
  private static final Instant START = Instant.parse("2027-01-01T00:00:30Z");
  private static final Instant HEALED = START.plus(Duration.ofHours(3));
  private static final Instant END = HEALED.plus(Duration.ofMinutes(90));
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final List<String> SCHEDULES =
      List.of("0 */5 * * * *", "0 2/5 * * * *", "30 */3 * * * *", "0 */10 * * * *", "");

  /** What the database's clock does. */
  private enum ClockFaults {
    NONE,
    BETWEEN_DEPLOYMENTS,
    ANY_TIME
  }

  private interface Action {
    void run() throws SQLException;
  }

  private record Event(Instant at, long order, Action action) {}

  private final SplittableRandom random;
  private final Connection connection;
  private final JobTable table =
      new JobTable(
          SqlDialect.H2, Optional.empty(), Optional.of("CAST(COALESCE(@now, 0) AS BIGINT)"));
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparing(Event::at).thenComparingLong(Event::order));
  private final JobInvariants invariants = new JobInvariants();
  private final Replica[] replicas = new Replica[3];
  private final List<Replica> running = new ArrayList<>();
  private final boolean skips;

  /** How many of the replicas, from the first slot on, are secondary. */
  private final int secondaries;

  private final ClockFaults clockFaults;
  private final JobDefinition options;
  private final boolean transactional;
  private JobDefinition newest;
  private Map<String, JobRow> rows = Map.of();
  private Instant time = START;
  private Duration skew = Duration.ZERO;
  private long order;
  private long granted;
  private long claimed;
  private Optional<Replica> holder = Optional.empty();

  private JobSimulation(long seed, Connection connection) {
    this.connection = connection;
    random = new SplittableRandom(seed);
    clockFaults = pick(List.of(ClockFaults.values()));
    transactional = random.nextBoolean();
    skips = random.nextInt(3) > 0;
    options =
        JobDefinition.onRequest(JOB)
            .onUnknownOutcome(
                transactional ? UnknownOutcome.RUN_AGAIN : pick(List.of(UnknownOutcome.values())))
            .catchUp(pick(List.of(1, 3, 1_000)));
    newest = version(SCHEDULES.get(0));
    secondaries = (int) Math.max(0, seed % 6 - 2);
  }

  /** Returns what the seed violates. */
  static Optional<String> violation(long seed) throws SQLException {
    return violation(seed, new HashMap<>());
  }

  /** Also adds the seed's coverage to that of its kind of seed. */
  static Optional<String> violation(long seed, Map<String, Coverage> coverage) throws SQLException {
    try (Connection connection = new org.h2.Driver().connect(URL, new Properties())) {
      JobSimulation simulation = new JobSimulation(seed, connection);
      try {
        Coverage covered = simulation.run();
        coverage.merge("all seeds", covered, Coverage::plus);
        if (simulation.clockFaults == ClockFaults.NONE && !simulation.skips) {
          coverage.merge(PLAIN_SEEDS, covered, Coverage::plus);
        }
        return Optional.empty();
      } catch (AssertionError | SQLException | RuntimeException e) {
        return Optional.of(
            "%s%nRepeat it with -Djobs.seed=%d. The last events:%n%s"
                .formatted(e, seed, simulation.invariants.trace()));
      }
    }
  }

  private Coverage run() throws SQLException {
    table.create(connection);
    invariants.deploying(newest, time);
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = new Replica(i, newest);
    }
    after(seconds(120), this::fault);
    after(Duration.between(time, HEALED), this::heal);
    while (events.element().at().isBefore(END)) {
      Event event = events.remove();
      time = event.at();
      event.action().run();
    }
    return invariants.finish(
        read().rows().get(JOB), HEALED, HEALED.plus(Duration.ofMinutes(50)), END);
  }

  private JobDefinition version(String schedule) {
    JobDefinition job =
        (schedule.isEmpty()
                ? JobDefinition.onRequest(JOB)
                : JobDefinition.of(JOB, schedule, ZoneOffset.UTC))
            .onUnknownOutcome(options.onUnknownOutcome())
            .catchUp(options.catchUp())
            .timeout(Duration.ofMinutes(10));
    return random.nextInt(5) == 0 ? job.skipAfter(Duration.ofMinutes(4)) : job;
  }

  private void fault() throws SQLException {
    if (!isFaulty()) {
      return;
    }
    after(seconds(300), this::fault);
    injectFault();
  }

  private void injectFault() throws SQLException {
    if (!isFaulty()) {
      return;
    }
    Replica replica = holder.orElseGet(() -> pick(List.of(replicas)));
    switch (random.nextInt(13)) {
      case 0 -> replica.restart(seconds(60));
      case 1 -> replica.stall(seconds(400));
      case 2 -> Stream.of(replicas).forEach(it -> it.restart(seconds(600).plusMinutes(5)));
      case 3 -> setPaused(true);
      case 4 -> setPaused(false);
      case 5, 6 -> request();
      case 7 -> deploy();
      case 8 -> cancel();
      case 9 -> skipNext();
      case 10 -> resumeWithoutCatchUp();
      default -> stepClock();
    }
  }

  private void heal() throws SQLException {
    setSkew(Duration.ZERO);
    setPaused(false);
  }

  private void setPaused(boolean paused) throws SQLException {
    invariants.note(time, "paused: " + paused);
    table.setPaused(forWriting(), JOB, paused);
  }

  private void request() throws SQLException {
    Optional<Instant> instant = Optional.of(START).filter(it -> random.nextBoolean());
    if (control().request(instant)) {
      invariants.requested(time, instant);
    }
  }

  private void cancel() throws SQLException {
    if (control().cancel()) {
      invariants.cancelled(time);
    }
  }

  private void skipNext() throws SQLException {
    if (!skips) {
      return;
    }
    try {
      control().skipNext().ifPresent(it -> invariants.skipped(time, it));
    } catch (IncumbentException e) {
      invariants.note(time, e.getMessage());
    }
  }

  private void resumeWithoutCatchUp() throws SQLException {
    if (!skips) {
      setPaused(false);
    } else if (control().resumeWithoutCatchUp()) {
      invariants.resumedWithoutCatchUp(time);
    }
  }

  private JobControl control() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET @now = " + time.plus(skew).toEpochMilli());
    }
    return new JobControl(table, forWriting(), JOB);
  }

  /** All replicas at once, one after the other, or only a canary that is then withdrawn. */
  private void deploy() {
    if (clockFaults == ClockFaults.BETWEEN_DEPLOYMENTS && !skew.isZero()) {
      return;
    }
    if (random.nextInt(4) == 0) {
      after(seconds(180), new Replica(replicas.length, version(pick(SCHEDULES)))::stop);
      return;
    }
    newest = version(pick(SCHEDULES));
    invariants.deploying(newest, time);
    boolean isRolling = random.nextInt(3) == 0;
    for (int i = 0; i < replicas.length; i++) {
      int slot = i;
      after(isRolling ? seconds(600) : Duration.ZERO, () -> replicas[slot].restart(seconds(10)));
    }
  }

  private void stepClock() {
    if (clockFaults == ClockFaults.NONE
        || !skew.isZero()
        || (clockFaults == ClockFaults.BETWEEN_DEPLOYMENTS && isDeploying())) {
      return;
    }
    Duration step = pick(List.of(seconds(90), seconds(1_800), seconds(86_400).plusDays(10)));
    setSkew(random.nextBoolean() ? step : step.negated());
    after(seconds(400), () -> setSkew(Duration.ZERO));
  }

  private boolean isDeploying() {
    return !invariants.isSettled() || Stream.of(replicas).anyMatch(it -> it.plan.job() != newest);
  }

  private void reportReplicas() {
    invariants.running(
        time,
        running.stream()
            .map(it -> JobCodec.text(it.plan.job().schedule()))
            .collect(Collectors.toSet()));
  }

  private void setSkew(Duration value) {
    skew = value;
    invariants.clockStepped(time, skew);
  }

  private boolean isFaulty() {
    return time.isBefore(HEALED);
  }

  private boolean oneIn(int times) {
    return isFaulty() && random.nextInt(times) == 0;
  }

  private Duration seconds(int atMost) {
    return Duration.ofMillis(1 + random.nextInt(atMost * 1_000));
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void after(Duration delay, Action action) {
    events.add(new Event(time.plus(delay), order++, action));
  }

  /** Most polls find the table unchanged, and need no query. */
  private Reading read() throws SQLException {
    if (rows.isEmpty()) {
      rows = table.read(connection, JOB).rows();
    }
    return new Reading(time.plus(skew), rows, Map.of());
  }

  private Connection forWriting() {
    rows = Map.of();
    return connection;
  }

  /** One process. It follows {@link JobScheduler} and {@link JobRunner}, a round trip at a time. */
  private final class Replica {
    private final int slot;
    private final JobPlan plan;
    private final ScheduleWriteBack writeBack;
    private final NavigableSet<Instant> polls = new TreeSet<>();
    private Optional<JobRow> polled = Optional.empty();
    private boolean alive = true;
    private Instant stalledUntil = START;
    private Instant leaseEnds = Instant.MAX;

    Replica(int slot, JobDefinition job) {
      this.slot = slot;
      // As long as the schedules allow, so that polls and faults fall into it.
      SecondaryDelay delay = new SecondaryDelay(Duration.ofSeconds(30));
      plan =
          new JobPlan(job, "replica " + slot, Optional.of(delay).filter(it -> slot < secondaries));
      writeBack = new ScheduleWriteBack(job);
      running.add(this);
      reportReplicas();
      next(this::deploy);
    }

    void restart(Duration downtime) {
      if (alive && slot < replicas.length) {
        after(downtime, () -> replicas[slot] = new Replica(slot, newest));
      }
      stop();
    }

    void stop() {
      if (running.remove(this)) {
        invariants.note(time, "replica " + slot + " crashes");
        alive = false;
        leaseEnds = time.plus(TTL);
        reportReplicas();
      }
    }

    void stall(Duration duration) {
      invariants.note(time, "replica " + slot + " stalls for " + duration);
      stalledUntil = time.plus(duration);
      leaseEnds = time.plus(TTL);
    }

    /** Continues after a round trip, which can be slow, or in which the process can fail. */
    private void next(Action action) {
      if (holder.equals(Optional.of(this)) && oneIn(40)) {
        if (random.nextBoolean()) {
          restart(seconds(60));
        } else {
          stall(seconds(200));
        }
      }
      later(oneIn(20) ? seconds(40) : Duration.ofMillis(random.nextInt(50)), action);
    }

    private void later(Duration delay, Action action) {
      after(
          delay,
          () -> {
            if (alive && time.isBefore(stalledUntil)) {
              later(Duration.between(time, stalledUntil), action);
            } else if (alive) {
              action.run();
            }
          });
    }

    private void deploy() throws SQLException {
      Reading reading = read();
      JobRow row = reading.rows().get(JOB);
      if (row == null) {
        table.insertJob(forWriting(), plan.created(0, reading.now()));
        invariants.replicaStarted(time, time);
        next(this::poll);
        return;
      }
      Instant readAt = time;
      Optional<JobRow> changed = plan.deployed(row, reading.now());
      next(
          () -> {
            boolean done = changed.isEmpty() || table.updateJob(forWriting(), changed.get());
            if (done) {
              invariants.replicaStarted(readAt, time);
            }
            next(done ? this::poll : this::deploy);
          });
    }

    private void poll() throws SQLException {
      Reading reading = read();
      JobRow row = reading.rows().get(JOB);
      invariants.polled(polled.orElse(row), row, reading.now());
      polled = Optional.of(row);
      Instant readAt = time;
      Optional<JobRow> rewound = JobPlan.rewound(row, reading.now());
      boolean isDue =
          plan.dueAt(row, reading.now()).filter(it -> !it.isAfter(reading.now())).isPresent();
      next(
          () -> {
            if (rewound.isEmpty() || table.updateJob(forWriting(), rewound.get())) {
              invariants.noticedClock(readAt);
            }
            if (rewound.isEmpty()) {
              restoreSchedule(row, reading.now(), readAt);
            }
            if (isDue) {
              campaign(readAt);
            } else {
              awaitInstant(row, reading.now(), readAt);
            }
          });
    }

    /** Campaigns ahead if the instant comes before the next poll, without reading again. */
    private void awaitInstant(JobRow row, Instant now, Instant readAt) {
      Duration gap = seconds(90);
      Optional<Instant> at = plan.dueAt(row, now).filter(now.plus(gap)::isAfter);
      if (at.filter(it -> plan.mayLeadAhead(row, it)).isEmpty() || random.nextInt(4) == 0) {
        later(gap, this::poll);
        return;
      }
      invariants.note(time, "campaigning ahead for " + at.get());
      Instant due = readAt.plus(Duration.between(now, at.get()));
      later(until(due.minus(JobPlan.MAX_LEAD)), () -> campaign(due));
    }

    /** A leader waits until {@code due} by its own clock, whatever the database's does. */
    private void campaign(Instant due) {
      if (holder.filter(it -> time.isBefore(it.leaseEnds)).isPresent()) {
        later(seconds(90), this::poll);
        return;
      }
      holder = Optional.of(this);
      leaseEnds = Instant.MAX;
      Leader leader = new Leader("replica " + slot, ++granted);
      next(() -> claim(leader, due));
    }

    private Duration until(Instant instant) {
      return instant.isAfter(time) ? Duration.between(time, instant) : Duration.ZERO;
    }

    private void restoreSchedule(JobRow row, Instant now, Instant readAt) throws SQLException {
      boolean hasConflict = read().rows().get(JOB).revision() != row.revision();
      Optional<JobRow> restored =
          writeBack.polled(row, now, Duration.between(START, readAt).toNanos());
      if (!hasConflict && now.equals(readAt)) {
        invariants.sawDue(JobCodec.text(plan.job().schedule()), readAt);
      }
      if (restored.isPresent() && table.updateJob(forWriting(), restored.get())) {
        invariants.note(time, "replica " + slot + " stores '" + restored.get().schedule() + "'");
        invariants.decided(readAt, time);
        writeBack.reset();
      }
      polls.add(readAt);
      Instant earlier = polls.floor(readAt.minusSeconds(10));
      if (earlier != null && !hasConflict) {
        invariants.polledAgain(earlier, time);
      }
    }

    private void claim(Leader leader, Instant due) {
      claimed = Math.max(claimed, leader.token());
      if (due.isAfter(time)) {
        invariants.electedAhead(time, due);
        if (oneIn(10)) {
          // Few of the regular faults would fall into these seconds.
          after(until(due).dividedBy(2), JobSimulation.this::injectFault);
        }
      }
      later(until(due), () -> next(() -> step(leader)));
    }

    private void step(Leader leader) throws SQLException {
      Reading reading = read();
      JobRow row = reading.rows().get(JOB);
      Optional<Step> step = plan.step(row, reading.now(), leader);
      Duration skewAtRead = skew;
      Instant readAt = time;
      if (step.isPresent() && oneIn(30)) {
        cancel();
      }
      next(
          () -> {
            if (step.isEmpty() || claimed != leader.token()) {
              resign();
              return;
            }
            connection.setAutoCommit(false);
            boolean written = table.write(forWriting(), row, step.get(), 3);
            connection.setAutoCommit(true);
            if (written) {
              invariants.decided(readAt, time);
              plan.secondary()
                  .ifPresent(it -> invariants.secondaryWrote(it.delay(), plan.job(), step.get()));
              invariants.checkRetryYield(plan.job(), step.get());
              invariants.wrote(time, skewAtRead, row, step.get());
            }
            if (oneIn(30)) {
              invariants.note(time, "the reply to the commit is lost");
              resign();
            } else if (written && step.get().row().isRunning()) {
              next(() -> attempt(step.get().row().latest().orElseThrow()));
            } else {
              next(() -> step(leader));
            }
          });
    }

    private void attempt(RunRecord run) {
      invariants.codeRuns(time, run, options.onUnknownOutcome());
      Duration duration = oneIn(12) ? seconds(600) : seconds(10);
      later(duration, () -> next(() -> end(run, run.startedAt().plus(duration))));
    }

    private void end(RunRecord run, Instant now) throws SQLException {
      RunRecord result =
          switch (isFaulty() ? random.nextInt(10) : -1) {
            case 0, 1 -> plan.failed(run, now, "It threw.");
            case 2 -> plan.timedOut(run, now);
            case 3 -> plan.interrupted(run, now, "It was stopped.");
            default -> run.succeeded(now);
          };
      // The model of the fence rejects a stale result only until the takeover is in the table. From
      // then on, the statement itself must reject it.
      if (claimed != run.token() && read().rows().get(JOB).latest().equals(Optional.of(run))) {
        resign();
        return;
      }
      boolean written =
          transactional && result.state() == RunState.SUCCEEDED
              ? table.complete(forWriting(), run, result)
              : table.updateRun(forWriting(), run, result);
      if (written) {
        invariants.ended(time, result);
      }
      resign();
    }

    private void resign() {
      holder = holder.filter(it -> it != this);
      next(this::poll);
    }
  }
}
