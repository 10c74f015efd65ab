package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.incumbent.jobs.JobInvariants.Coverage;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@link JobSimulation}, on the real code and on code with one defect.
 *
 * <p>The checker derives what is owed from the replicas' schedules, including withdrawn canaries.
 * It prints the share of the instants during faults that had to be run or recorded: 96 % in seeds
 * without clock faults or skips, and 49 % in all. In a seed that deploys while the clock is wrong,
 * J-4 is checked only after the faults have ended.
 */
class JobSimulationTest {
  private static final Path SOURCES = Path.of("src/main/java/dev/incumbent/jobs");
  private static final int SEEDS = 300;
  private static final int MIXED_SEEDS = 80;
  private static final int SEEDS_PER_DEFECT = 200;

  @Test
  void aFewSeedsKeepTheRules() throws SQLException {
    Long only = Long.getLong("jobs.seed");
    simulate(only == null ? 1 : only, only == null ? 5 : only);
  }

  @Test
  @Tag("simulation")
  void j4_aBacklogAfterAClockJumpIsWorkedOff() throws SQLException {
    assertThat(JobSimulation.violation(3_901_308_310L, Optional.empty())).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void scriptedFaultsKeepTheRules(FaultScript script) throws SQLException {
    assertThat(JobSimulation.violation(1, Optional.of(script.name()))).isEmpty();
  }

  @Test
  @Tag("simulation")
  void manySeedsKeepTheRules() throws SQLException {
    long from = Long.getLong("seeds.from", 1);
    long count = Long.getLong("seeds.count", SEEDS);
    Map<String, Coverage> coverage = simulate(from, from + count - 1);

    coverage.forEach((seeds, it) ->
        System.out.printf(
            "%s: %.1f %% of the %d instants during faults had to be run or recorded; %d leaders were elected ahead%n",
            seeds, it.percent(), it.instants(), it.ahead()));
    if (count < SEEDS) {
      return; // too few for statistics
    }
    assertThat(coverage.values()).allMatch(it -> it.ahead() > it.instants() / 10);
    assertThat(coverage.get(JobSimulation.PLAIN_SEEDS).percent()).isGreaterThanOrEqualTo(90);
  }

  @Test
  @Tag("simulation")
  void j1_j3_replicasOfTheLastReleaseShareTheTableAndStillRepeat(@TempDir Path classes)
      throws Exception {
    Set<String> seen = new TreeSet<>();
    try (URLClassLoader release = ReleasedPlan.compile(classes)) {
      for (long seed = 1; seed <= MIXED_SEEDS; seed++) {
        try (Connection connection =
            new org.h2.Driver().connect(JobSimulation.URL, new Properties())) {
          JobSimulation world = new JobSimulation(seed, Optional.empty(), connection);
          world.release = Optional.of(release);
          Throwable violation = catchThrowable(world::run);
          assertThat(violation).as("seed %s:%n%s", seed, world.invariants.trace()).isNull();
          seen.addAll(world.repeats.seen);
        }
      }
    }

    assertThat(seen)
        .contains(
            "new plain crash UNKNOWN",
            "old plain crash RETRYING",
            "new plain CUT_SHORT UNKNOWN",
            "old plain CUT_SHORT RETRYING",
            "new plain STOPPED_AT_SIGNAL RETRYING",
            "new plain NOT_STARTED RETRYING",
            "new transactional crash RETRYING",
            "new transactional FAILED RETRYING",
            "new transactional STOPPED_AT_SIGNAL FAILED")
        .doesNotContain(
            "new plain crash RETRYING",
            "old plain crash UNKNOWN",
            "old transactional STOPPED_AT_SIGNAL FAILED");
  }

  private static Map<String, Coverage> simulate(long first, long last) throws SQLException {
    Map<String, Coverage> coverage = new TreeMap<>();
    for (long seed = first; seed <= last; seed++) {
      assertThat(JobSimulation.violation(seed, Optional.empty(), coverage)).isEmpty();
    }
    return coverage;
  }

  static Stream<Arguments> scheduleDefects() {
    String neverDeployed = "no schedule that was deployed then has it";
    return Stream.of(
        arguments(
            "the table keeps a schedule that no replica has",
            "ScheduleWriteBack",
            "JobCodec.text(own).equals(row.schedule())",
            "true",
            "no replica has the table's schedule"),
        arguments(
            "a replica that stores its schedule again forgets the earlier ones",
            "ScheduleConflict",
            "changes = row.changes();",
            "changes = ScheduleChanges.NONE;",
            "J-4"),
        arguments(
            "a replica that stores its schedule again drops the other's due instants",
            "ScheduleConflict",
            "instant.isOwn() != isNextOwn",
            "false",
            "neither run nor recorded"),
        arguments(
            "a replica waits although the table lacks its due instant",
            "ScheduleWriteBack",
            " || conflict.lacksOwnInstant()",
            "",
            "neither run nor recorded"),
        arguments(
            "a new schedule inherits the position of a job that is behind",
            "JobPlan",
            "row.changes().deployed(isBehind ? row.schedule() : \"\", now)",
            "isBehind ? row.changes() : row.changes().deployed(\"\", now)",
            "J-4"),
        arguments(
            "a deployment drops the old schedule's due instants",
            "JobPlan",
            "isBehind ? row.schedule() : \"\"",
            "\"\"",
            "neither run nor recorded"),
        arguments(
            "a clock that returns reopens the time before the first deployment",
            "JobPlan",
            "changes = changes.rewound(cursor.start(), now);",
            "",
            neverDeployed));
  }

  static Stream<Arguments> runDefects() {
    return Stream.of(
        arguments(
            "any request starts a paused job's retry",
            "JobPlan",
            "row.paused() && !run.isManual()",
            "row.paused() && !run.isManual() && row.request().isEmpty()",
            "Pause"),
        arguments(
            "a retry consumes a request",
            "JobPlan",
            "awaitsRetry ? scheduledFor :",
            "true ? scheduledFor :",
            "Pause|Request"),
        arguments(
            "the cursor ignores closed ranges",
            "JobCursor",
            "next = timeline.next(Instant.ofEpochSecond(range.to()));",
            "",
            "J-1|J-4|J-5|Unique index"),
        arguments(
            "a result is accepted from any attempt",
            "JobTable",
            "%1$stoken = ?\"\n          + \" AND %1$sattempts = ?",
            "0 < ? AND 0 < ?",
            "J-2"));
  }

  static Stream<Arguments> repeatDefects() {
    String repeated = "repeats a lasting effect";
    return Stream.of(
        arguments(
            "a job without a transaction is retried by default",
            "RepeatRule",
            "retries = transactional || backoff.isPresent()",
            "retries = true",
            repeated),
        arguments(
            "a job without a transaction is repeated after a crash by default",
            "RepeatRule",
            "transactional || asksForRetries() || backoff.isPresent()",
            "true",
            repeated),
        arguments(
            "the stop signal overrules SKIP",
            "RepeatRule",
            "STOPPED_AT_SIGNAL -> skips ? skipped :",
            "STOPPED_AT_SIGNAL ->",
            repeated),
        arguments(
            "one attempt counts as asking for retries",
            "RepeatRule",
            "maxAttempts.orElse(1) > 1",
            "maxAttempts.isPresent()",
            repeated),
        arguments(
            "a separate commit is repeated",
            "RepeatRule",
            "RETRYING && !asksForRetries()",
            "RETRYING && false",
            repeated),
        arguments(
            "an attempt that did not start is dropped",
            "RepeatRule",
            "NOT_STARTED -> again(",
            "NOT_STARTED -> cutShort(",
            "is dropped"));
  }

  static Stream<Arguments> timingDefects() {
    return Stream.of(
        arguments(
            "a secondary does not wait after its own run",
            "SecondaryDelay",
            "row.openRun().isPresent() ? due : due.plus(delay)",
            "due",
            "J-6"),
        arguments(
            "a failing replica keeps every retry",
            "JobPlan",
            "it.plus(RETRY_YIELD) : it",
            "it : it",
            "J-6"),
        arguments(
            "a secondary counts its own delay against an instant",
            "JobPlan",
            "later(first, now.minus(it.delay()))",
            "now",
            "J-6"));
  }

  static Stream<Arguments> dispatchDefects() {
    return Stream.of(
        arguments(
            "a replica joins without deploying its job",
            "JobDispatcher",
            "it -> it.mustDeploy = true",
            "it -> {}",
            "no schedule that was deployed then has it"),
        arguments(
            "a replica that joins campaigns before it has deployed its job",
            "JobDispatcher",
            "&& !entry.mustDeploy",
            "",
            "no schedule that was deployed then has it"),
        arguments(
            "a drained replica stores its schedule again",
            "JobDispatcher",
            "if (drained || (",
            "if ((",
            "J-4"),
        arguments("a drained replica campaigns", "JobDispatcher", "&& !drained", "", "Drain"),
        arguments("a held job campaigns", "JobDispatcher", "&& !entry.isHeld()", "", "J-8"),
        arguments(
            "a request lets a closing replica start a scheduled run",
            "JobPlan",
            "? startsRequest(row, now)",
            "? true",
            "J-8"),
        arguments(
            "no replica stands by for a run",
            "JobDispatcher",
            "campaign(job.entry(), Kind.STANDBY, nowNanos);",
            "",
            "J-4|Request"));
  }

  static Stream<Arguments> controlDefects() {
    return Stream.of(
        arguments(
            "a result is accepted whatever the run's state",
            "JobTable",
            "%1$sstate = ?",
            "'' <> ?",
            "J-2|J-5"),
        arguments(
            "a cancellation leaves the request for the retry",
            "JobControl",
            "open.isEmpty() || JobPlan.requestsRetry(row)",
            "open.isEmpty()",
            "Request"),
        arguments(
            "a step that meets a cancellation starts the run",
            "JobTable",
            "connection.rollback();\n        return false;",
            "",
            "J-5"),
        arguments(
            "a skip also drops the instants that are due",
            "JobCursor",
            "new JobCursor(position, with(new ClosedRange(second, second, true)))",
            "close(Instant.ofEpochSecond(Math.min(position, instant.getEpochSecond())), instant)",
            "neither run nor recorded"),
        arguments(
            "a resume always catches up",
            "JobControl",
            "caughtUp(row, now).resumed()",
            "row.resumed()",
            "J-5"));
  }

  /** The last argument is the script that must show the defect. */
  static Stream<Arguments> scriptedDefects() {
    return Stream.of(
        arguments(
            "a clock that goes back drops a replaced schedule's instants without a record",
            "JobPlan",
            "if (dropped.isPresent())",
            "if (false)",
            "neither run nor recorded",
            FaultScript.CLOCK_GOES_BACK),
        arguments(
            "a job continues after a skip when the clock returns",
            "JobTable",
            "row.cursor().skips()",
            "List.of()",
            "neither run nor recorded",
            FaultScript.CLOCK_RETURNS_AFTER_SKIP),
        arguments(
            "a deployment that has failed is not repeated",
            "JobDispatcher",
            "entryOf(job).mustDeploy = true;",
            "",
            "no schedule that was deployed then has it",
            FaultScript.REJOIN_FAILS),
        arguments(
            "a job without a zone uses its host's",
            "JobDefinition",
            "takesStoredZone ? JobCodec",
            "false ? JobCodec",
            "J-4",
            FaultScript.HOSTS_MOVE));
  }

  static Stream<Arguments> defects() {
    return Stream.of(
            scheduleDefects(),
            runDefects(),
            repeatDefects(),
            timingDefects(),
            dispatchDefects(),
            controlDefects(),
            scriptedDefects())
        .flatMap(it -> it);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("defects")
  void everyPatternMatches(String defect, String type, String sound) throws Exception {
    assertThat(Files.readString(sourceOf(type))).as(defect).containsOnlyOnce(sound);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("defects")
  @Tag("simulation")
  void detects(
      String defect,
      String type,
      String sound,
      String broken,
      String rule,
      ArgumentsAccessor row,
      @TempDir Path directory)
      throws Exception {
    Optional<String> script =
        row.size() > 5 ? Optional.of(row.get(5, FaultScript.class).name()) : Optional.empty();
    int seeds = script.isPresent() ? 1 : SEEDS_PER_DEFECT;

    Optional<String> violation = Optional.empty();
    try (URLClassLoader loader = compile(type, sound, broken, directory)) {
      Method run =
          loader
              .loadClass(JobSimulation.class.getName())
              .getDeclaredMethod("violation", long.class, Optional.class);
      run.setAccessible(true);
      for (long seed = 1; seed <= seeds && violation.isEmpty(); seed++) {
        // In some seeds a defect breaks something else first.
        violation =
            ((Optional<?>) run.invoke(null, seed, script))
                .map(it -> it.toString().lines().findFirst().orElseThrow())
                .filter(Pattern.compile(rule).asPredicate());
      }
    }

    assertThat(violation).as(defect).isPresent();
  }

  private static Path sourceOf(String type) throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files.filter(it -> it.endsWith(type + ".java")).findFirst().orElseThrow();
    }
  }

  /** Returns a loader that has the class with that defect in place of the real one. */
  static URLClassLoader compile(String type, String sound, String broken, Path directory)
      throws Exception {
    String source = Files.readString(sourceOf(type));
    assertThat(source).containsOnlyOnce(sound);
    Path file = Files.writeString(directory.resolve(type + ".java"), source.replace(sound, broken));
    String classPath = System.getProperty("java.class.path");
    String[] arguments = {"-proc:none", "-cp", classPath, "-d", "" + directory, "" + file};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
