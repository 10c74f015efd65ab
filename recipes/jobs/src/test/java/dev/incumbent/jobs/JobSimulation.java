package dev.incumbent.jobs;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobInvariants.Coverage;
import dev.incumbent.jobs.RepeatInvariants.Setting;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.jobs.internal.table.TableSetup;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three replicas of one job, and sometimes one of another version, in virtual time, on one thread.
 * The decisions are those of {@code JobDispatcher} and {@link JobPlan}, and the SQL is {@link
 * JobTable}'s, on H2 in memory. The election, the fence and the threads are models. {@link
 * JobInvariants} judges what happens.
 */
final class JobSimulation {
  static final String PLAIN_SEEDS = "seeds without clock faults or skips";

  static final String JOB = "job";
  static final String URL = "jdbc:h2:mem:;QUERY_CACHE_SIZE=32";
  static final String CLOCK = "CAST(COALESCE(@now, 0) AS BIGINT)";
  static final Instant START = Instant.parse("2027-01-01T00:00:30Z");
  private static final Instant HEALED = START.plus(Duration.ofHours(3));
  private static final Instant END = HEALED.plus(Duration.ofMinutes(90));
  private static final List<String> SCHEDULES =
      List.of("0 */5 * * * *", "0 2/5 * * * *", "30 */3 * * * *", "0 */10 * * * *", "");

  /** What the database's clock does. */
  private enum ClockFaults {
    NONE,
    BETWEEN_DEPLOYMENTS,
    ANY_TIME
  }

  interface Action {
    void run() throws SQLException;
  }

  private record Event(Instant at, long order, Action action) {}

  final SplittableRandom random;
  final Connection connection;
  final JobTable table = new JobTable(SqlDialect.H2, Optional.empty(), Optional.of(CLOCK));
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparing(Event::at).thenComparingLong(Event::order));
  final JobInvariants invariants = new JobInvariants();
  final Set<Instant> succeeded = new TreeSet<>();
  private final SimulatedReplica[] replicas = new SimulatedReplica[3];
  private final List<SimulatedReplica> running = new ArrayList<>();
  private final Optional<FaultScript> script;
  private final boolean skips;

  /** How many of the replicas, from the first slot on, are secondary. */
  int secondaries;

  Duration pollInterval;
  Duration lease = Duration.ofSeconds(15);
  Supplier<Duration> roundTrip;
  int maxElectedAhead = 64;

  /** How long a standby waits before it looks at the election again. */
  Supplier<Duration> standbyDelay = () -> seconds(10);

  /** Whether a campaign must itself watch a silent leader for a whole lease to replace it. */
  boolean observesExpiry;

  boolean hasRandomFaults;
  private final ClockFaults clockFaults;
  private final JobDefinition options;
  private final Setting setting;
  final RepeatInvariants repeats;

  /** For what attempts do, and which version a replica has. */
  final SplittableRandom attempts;

  /** If present, about half of the replicas lead with these classes of the last release. */
  Optional<ClassLoader> release = Optional.empty();

  final boolean transactional;
  private JobDefinition newest;
  private Map<String, JobRow> rows = Map.of();
  Instant time = START;
  Duration skew = Duration.ZERO;
  boolean rejoinsFail;
  private long order;
  long granted;
  long claimed;
  Optional<SimulatedReplica> holder = Optional.empty();

  JobSimulation(long seed, Optional<FaultScript> script, Connection connection) {
    this.script = script;
    this.connection = connection;
    random = new SplittableRandom(seed);
    roundTrip = () -> Duration.ofMillis(random.nextInt(50));
    hasRandomFaults = script.isEmpty();
    clockFaults = pick(List.of(ClockFaults.values()));
    transactional = random.nextBoolean();
    attempts = new SplittableRandom(~seed);
    pollInterval = Duration.ofSeconds(pick(List.of(20, 45, 60)));
    skips = random.nextInt(3) > 0;
    UnknownOutcome chosen =
        transactional ? UnknownOutcome.RUN_AGAIN : pick(List.of(UnknownOutcome.values()));
    // The defaults matter most, but the checks of retries need jobs that have many.
    boolean hasDefaults = seed % 4 == 3;
    UnknownOutcome policy = hasDefaults ? UnknownOutcome.RUN_AGAIN_IF_SAFE : chosen;
    setting =
        hasDefaults ? Setting.NONE : Setting.values()[attempts.nextInt(Setting.values().length)];
    repeats = new RepeatInvariants(transactional, setting, policy);
    options =
        JobDefinition.onRequest(JOB).onUnknownOutcome(policy).catchUp(pick(List.of(1, 3, 1_000)));
    newest = version(SCHEDULES.getFirst());
    secondaries = (int) Math.max(0, seed % 6 - 2);
  }

  /** Returns what the seed violates. The script is a name, so that it can cross class loaders. */
  static Optional<String> violation(long seed, Optional<String> script) throws SQLException {
    return violation(seed, script.map(FaultScript::valueOf), new HashMap<>());
  }

  /** Also adds the seed's coverage to that of its kind of seed. */
  static Optional<String> violation(
      long seed, Optional<FaultScript> script, Map<String, Coverage> coverage) throws SQLException {
    try (Connection connection = new org.h2.Driver().connect(URL, new Properties())) {
      JobSimulation simulation = new JobSimulation(seed, script, connection);
      try {
        Coverage covered = simulation.run();
        coverage.merge("all seeds", covered, Coverage::plus);
        if (simulation.clockFaults == ClockFaults.NONE && !simulation.skips) {
          coverage.merge(PLAIN_SEEDS, covered, Coverage::plus);
        }
        return Optional.empty();
      } catch (AssertionError | SQLException | RuntimeException e) {
        String origin =
            script
                .map(it -> "The script is " + it + ", with seed " + seed)
                .orElse("Repeat it with -Djobs.seed=" + seed);
        return Optional.of(
            "%s%n%s. The last events:%n%s".formatted(e, origin, simulation.invariants.trace()));
      }
    }
  }

  Coverage run() throws SQLException {
    new TableSetup(table, JobTable.NAME, List.of(table.ddl()), "")
        .createIfMissing(connection, true);
    invariants.deploying(newest, time);
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = new SimulatedReplica(this, i, newest);
    }
    script.ifPresent(it -> it.schedule(this));
    after(seconds(120), this::fault);
    after(Duration.between(time, HEALED), this::heal);
    runUntil(END);
    // After a deployment on a clock that was days behind, the correction looks like an outage
    // (J-4). Up to 1,000 extra instants then run first, each for at most 10 s.
    runUntil(END.plusSeconds(10 * invariants.countRunsBefore(START.minus(Duration.ofHours(1)))));
    return invariants.finish(
        read().rows().get(JOB), HEALED, HEALED.plus(Duration.ofMinutes(50)), END);
  }

  void runUntil(Instant end) throws SQLException {
    while (events.element().at().isBefore(end)) {
      Event event = events.remove();
      time = event.at();
      event.action().run();
    }
    time = end;
  }

  /** The job's schedule by J-4. The first deployment is in UTC, and only scripts name no zone. */
  static String intended(JobDefinition job) {
    return job.schedule().map(it -> it.expression() + " Z").orElse("");
  }

  /** Rolls out a job that names no zone, on hosts whose zone shifts all its instants. */
  void deployWithoutZone(String schedule) {
    deploy(version(schedule, ZoneOffset.ofTotalSeconds(60)).takingStoredZone(), true);
  }

  private JobDefinition version(String schedule) {
    return version(schedule, ZoneOffset.UTC);
  }

  private JobDefinition version(String schedule, ZoneOffset zone) {
    JobDefinition job =
        (schedule.isEmpty() ? JobDefinition.onRequest(JOB) : JobDefinition.of(JOB, schedule, zone))
            .onUnknownOutcome(options.options().repeats().onUnknownOutcome())
            .catchUp(options.options().catchUp())
            .timeout(Duration.ofMinutes(10));
    job = setting.applyTo(job).forRunner(transactional);
    return random.nextInt(5) == 0 ? job.skipAfter(Duration.ofMinutes(4)) : job;
  }

  private void fault() throws SQLException {
    if (!isFaulty()) {
      return;
    }
    after(seconds(300), this::fault);
    injectFault();
  }

  void injectFault() throws SQLException {
    if (!isFaulty()) {
      return;
    }
    SimulatedReplica replica = holder.orElseGet(() -> pick(List.of(replicas)));
    switch (random.nextInt(16)) {
      case 0 -> restart(replica, seconds(60));
      case 1 -> replica.stall(seconds(400));
      case 2 -> Stream.of(replicas).forEach(it -> restart(it, seconds(600).plusMinutes(5)));
      case 3 -> setPaused(true);
      case 4 -> setPaused(false);
      case 5, 6 -> request();
      case 7 -> deploy();
      case 8 -> cancel();
      case 9 -> {
        if (skips) {
          skipNext();
        }
      }
      case 10 -> resumeWithoutCatchUp();
      case 11 -> replica.fillSlots(seconds(300));
      case 12 -> drain(replica);
      case 13 -> close(replica);
      default -> stepClock();
    }
  }

  private void close(SimulatedReplica replica) throws SQLException {
    replica.setHold(pick(List.of(JobHold.CLOSING, JobHold.EXCEPT_REQUEST)));
    if (random.nextBoolean()) {
      request();
    }
    after(seconds(180), () -> restart(replica, seconds(60)));
  }

  private void heal() throws SQLException {
    setSkew(Duration.ZERO);
    setPaused(false);
  }

  void setPaused(boolean paused) throws SQLException {
    invariants.note(time, "paused: " + paused);
    table.setPaused(forWriting(), JOB, paused);
  }

  private void request() throws SQLException {
    Optional<Instant> instant = Optional.of(START).filter(_ -> random.nextBoolean());
    if (control().request(instant)) {
      invariants.requested(time, instant);
      // The scheduler starts a requested retry too soon for a regular cancellation to meet it.
      if (JobPlan.requestsRetry(read().rows().get(JOB)) && oneIn(2)) {
        cancel();
      }
    }
  }

  void cancel() throws SQLException {
    if (control().cancel()) {
      invariants.cancelled(time);
    }
  }

  void skipNext() throws SQLException {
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
      after(seconds(180), startExtra(pick(SCHEDULES))::stop);
      return;
    }
    deploy(version(pick(SCHEDULES)), random.nextInt(3) == 0);
  }

  void deployAll(String schedule) {
    deploy(version(schedule), false);
  }

  private void deploy(JobDefinition job, boolean isRolling) {
    newest = job;
    invariants.deploying(newest, time);
    for (int i = 0; i < replicas.length; i++) {
      int slot = i;
      after(isRolling ? seconds(600) : Duration.ZERO, () -> restart(replicas[slot], seconds(10)));
    }
  }

  /** Starts a canary, or the green replica of a blue/green deployment. */
  SimulatedReplica startExtra(String schedule) {
    return new SimulatedReplica(this, replicas.length, version(schedule));
  }

  void restart(SimulatedReplica replica, Duration downtime) {
    if (replica.stop() && replica.slot < replicas.length) {
      after(
          downtime,
          () -> replicas[replica.slot] = new SimulatedReplica(this, replica.slot, newest));
    }
  }

  /** One replica for a while, or all of them for a blue/green deployment that is rolled back. */
  private void drain(SimulatedReplica one) {
    if (random.nextBoolean()
        || (clockFaults == ClockFaults.BETWEEN_DEPLOYMENTS && !skew.isZero())) {
      one.setDrained(true);
      after(seconds(300), () -> one.setDrained(false));
      return;
    }
    switchOver(startExtra(pick(SCHEDULES)), seconds(600).plusMinutes(1));
  }

  /** Drains the other replicas in favour of {@code green}, and reverts that after a delay. */
  void switchOver(SimulatedReplica green, Duration rollback) {
    invariants.deploying(green.plan().job(), time);
    for (SimulatedReplica blue : replicas) {
      after(seconds(30), () -> blue.setDrained(true));
      after(rollback.plus(seconds(30)), () -> blue.setDrained(false));
    }
    after(rollback, () -> invariants.deploying(newest, time));
    after(rollback.plus(seconds(30)), () -> green.setDrained(true));
    after(rollback.plus(seconds(300)), green::stop);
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
    return !invariants.isSettled() || Stream.of(replicas).anyMatch(it -> it.plan().job() != newest);
  }

  /** A replica's schedule counts for J-4 from its start or join until it has stopped or drained. */
  void setInService(SimulatedReplica replica, boolean isInService) {
    if (running.contains(replica) == isInService) {
      return;
    }
    boolean _ = isInService ? running.add(replica) : running.remove(replica);
    invariants.running(
        time, running.stream().map(it -> intended(it.plan().job())).collect(Collectors.toSet()));
  }

  void setSkew(Duration value) {
    skew = value;
    invariants.clockStepped(time, skew);
  }

  /** The replicas' monotonic clock. */
  long nanos() {
    return Duration.between(START, time).toNanos();
  }

  /** Whether random faults occur. */
  boolean isFaulty() {
    return hasRandomFaults && time.isBefore(HEALED);
  }

  boolean oneIn(int times) {
    return isFaulty() && random.nextInt(times) == 0;
  }

  Duration seconds(int atMost) {
    return Duration.ofMillis(1 + random.nextInt(atMost * 1_000));
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  void after(Duration delay, Action action) {
    events.add(new Event(time.plus(delay), order++, action));
  }

  /** Schedules an action for a true time of day, such as {@code 00:15}. */
  void at(String timeOfDay, Action action) {
    Instant at = START.atZone(ZoneOffset.UTC).with(LocalTime.parse(timeOfDay)).toInstant();
    after(Duration.between(time, at), action);
  }

  /** Most polls find the table unchanged, and need no query. */
  Reading read() throws SQLException {
    if (rows.isEmpty()) {
      rows = table.read(connection, JOB).rows();
    }
    return new Reading(time.plus(skew), rows, Map.of());
  }

  Connection forWriting() {
    rows = Map.of();
    return connection;
  }
}
