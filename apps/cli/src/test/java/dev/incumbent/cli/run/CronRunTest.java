package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code run --cron} as processes that stay up. {@link CronCursorTest} covers the clock. */
@Tag("cli")
@Timeout(240)
@ExtendWith(ClassArchive.class)
class CronRunTest {
  private static final String EVERY_SECOND = "* * * * * *";

  @TempDir Path directory;
  private final List<RunProcess> started = new ArrayList<>();
  private String uri = "";

  @BeforeEach
  void name() throws IOException {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    Files.createFile(directory.resolve("runs"));
  }

  @AfterEach
  void end() {
    started.forEach(RunProcess::close);
  }

  @Test
  void twoHostsRunEachInstantOnceAndCatchUpAfterDowntimeWithOneRun() throws Exception {
    RunProcess a = start("*/2 * * * * *", "--as a", "true");
    RunProcess b = start("*/2 * * * * *", "--as b", "true");
    a.awaitSaid("the next instant is");
    b.awaitSaid("the next instant is");
    int before = runs().size();
    Await.until(() -> runs().size() >= before + 3);
    assertThat(runs())
        .doesNotHaveDuplicates()
        .isSorted()
        .allMatch(it -> it.getEpochSecond() % 2 == 0);
    stop(a);
    stop(b);
    int stopped = runs().size();
    Instant restart = runs().get(stopped - 1).plusSeconds(6);
    Await.until(() -> Instant.now().isAfter(restart));

    start("*/2 * * * * *", "-q", "true").awaitSaid("has had no successful run since");

    Await.until(() -> runs().size() > stopped);
    assertThat(runs().get(stopped)).isAfterOrEqualTo(restart);
  }

  @Test
  void aSecondaryHostRunsEachInstantLateAndOnlyIfNoOtherHostDoes() throws Exception {
    Path hosts = Files.createFile(directory.resolve("hosts"));
    String cron = "*/4 * * * * *";
    start(cron, "--secondary", "echo b $(date +%s) >> " + hosts);
    Await.until(() -> Files.readAllLines(hosts).size() >= 2);
    long startedAt = Long.parseLong(Files.readAllLines(hosts).get(1).substring(2));
    assertThat(startedAt).isGreaterThanOrEqualTo(runs().get(1).getEpochSecond() + 2);

    RunProcess primary = start(cron, "-q", "echo a >> " + hosts);
    Await.until(() -> Files.readString(hosts).endsWith("a\na\na\n"));
    // Checked first, because a run that the signal interrupts is repeated.
    assertThat(runs()).doesNotHaveDuplicates().isSorted();
    stop(primary);

    Await.until(() -> !Files.readString(hosts).endsWith("a\n"));
  }

  @Test
  void rejectsSecondaryWithoutCron() {
    CommandLineRun run =
        CommandLineRun.of("run", "job", "--coordinator", uri, "--secondary", "--", "true");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--secondary requires --cron");
  }

  @Test
  void aNewJobOwesNothingAndIsListedBeforeItsFirstRun() throws Exception {
    ZonedDateTime earlier =
        ZonedDateTime.now(ZoneOffset.UTC).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
    String cron = earlier.getMinute() + " " + earlier.getHour() + " * * *";
    RunProcess run = start(cron, "--zone UTC", "true");
    Await.until(() -> command("show", "job").contains("resigned"));
    stop(run);

    assertThat(runs()).isEmpty();
    assertThat(command("list"))
        .contains("cron '" + cron + "' UTC", "no success yet")
        .doesNotContain("[job", "OVERDUE");
    JsonObject json = JsonParser.parseString(command("show", "job", "--json")).getAsJsonObject();
    assertThat(json.getAsJsonObject("schedule").get("cron").getAsString()).isEqualTo(cron);
    assertThat(json.get("dueAtMillis").getAsLong())
        .isEqualTo(earlier.plusDays(1).toInstant().toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleSchedulerRestoresAPauseThatTheStoreLoses(boolean restarted) throws Exception {
    ZonedDateTime earlier = ZonedDateTime.now(ZoneOffset.UTC).minusHours(1);
    String daily = earlier.getMinute() + " " + earlier.getHour() + " * * *";
    RunProcess run = start(daily, "--zone UTC", "true");
    run.awaitSaid("the next instant is");
    if (restarted) {
      stop(run);
      start(daily, "--zone UTC", "true").awaitSaid("the next instant is");
    }
    assertThat(CommandLineRun.at(uri, "pause", "job").exitCode()).isZero();
    // Nothing shows that the scheduler has read the record, so allow it three intervals.
    Instant seen = Instant.now().plusSeconds(15);
    Await.until(() -> Instant.now().isAfter(seen));

    try (Connection connection = DriverManager.getConnection(uri);
        Statement sql = connection.createStatement()) {
      assertThat(sql.executeUpdate("DELETE FROM incumbent_election WHERE election = 'job'"))
          .isOne();
    }

    Await.until(() -> command("list").contains("job"));
    JsonObject json = JsonParser.parseString(command("show", "job", "--json")).getAsJsonObject();
    assertThat(json.toString()).contains("\"paused\":true");
  }

  @Test
  void aFailingCommandIsReportedAndDoesNotEndTheScheduler() throws Exception {
    RunProcess run = start(EVERY_SECOND, "-q", "exit 7");

    Await.until(() -> runs().size() >= 3);
    run.awaitSaid("job 'job' is overdue");

    assertThat(runs()).doesNotHaveDuplicates();
    assertThat(run.text()).contains("exited with 7");
    assertThat(command("list")).contains("FAILED", "OVERDUE");
    // The line has the exit code only between two runs.
    Await.until(() -> command("list").contains("exit code 7"));
    stop(run);
  }

  @Test
  void retriesAnInstantUpToTheLimitAndCountsATimeOut() throws Exception {
    RunProcess run = start("*/15 * * * * *", "--max-attempts 2 --max-runtime 200ms", "sleep 600");

    run.awaitSaid("2 of 2 attempts");

    List<Instant> runs = runs();
    assertThat(runs).filteredOn(runs.getLast()::equals).hasSize(2);
    assertThat(run.text()).contains("exceeded --max-runtime").doesNotContain("--force");
    stop(run);
  }

  @Test
  void sigtermStopsTheCommandAndTheScheduler() throws Exception {
    RunProcess run = start(EVERY_SECOND, "-q", "exec sleep 600");
    Await.until(() -> runs().size() == 1);

    stop(run);

    assertThat(run.text()).contains("cut short by SIGTERM");
    assertThat(runs()).hasSize(1);
  }

  @Test
  void outlastsACoordinatorOutageAndThenRunsTheNewestInstant() throws Exception {
    List<Integer> ports = Ports.free(2);
    NodeConfig config =
        NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
            .raftPort(ports.get(1))
            .bootstrap(true)
            .build();
    RunProcess run;
    try (Node node = Node.start(config)) {
      assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
      uri = node.uri();
      run = start("*/2 * * * * *", "--ttl 6s --grace 1s", "true");
      run.awaitSaid("ended: resigned");
    }
    run.awaitSaid("no coordinator is available");
    int before = runs().size();
    Instant outage = Instant.now();

    try (Node node = Node.start(config)) {
      assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
      Await.until(() -> runs().size() > before + 1);
      assertThat(runs().get(before)).isAfter(outage.minusSeconds(2));
      stop(run);
    }
  }

  @Test
  void waitsForAStoreThatRejectsWritesFromTheStart() throws Exception {
    CommandLineRun.setUpStore(uri);
    try (Connection connection = DriverManager.getConnection(uri);
        Statement sql = connection.createStatement()) {
      sql.execute(
          "CREATE TRIGGER no_space BEFORE INSERT ON incumbent_election"
              + " BEGIN SELECT RAISE(ABORT, 'disk is full'); END");
      RunProcess run = start(EVERY_SECOND, "-q", "true");
      run.awaitSaid("'job' was not run");
      assertThat(runs()).isEmpty();

      sql.execute("DROP TRIGGER no_space");

      Await.until(() -> !runs().isEmpty());
      stop(run);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "* * * * * | --every 1h | cannot be used with --every",
        "* * * * * | --at 02:00 | cannot be used with --at",
        "* * * * * | --once | cannot be used with --once",
        "* * * * * | --force | cannot be used with --force",
        "* * * * * | --wait 1h | cannot be used with --wait",
        "* * * * * | --on-loss exit | cannot be used with --on-loss exit",
        "* * * * * | --zone Mars | not a known time zone",
        "* * * * | -q | 5 or 6 fields",
        "@every 5m | -q | incumbent run --every",
        "H/2,H/3,H/4,H/5,H/6,H/7,H/8,H/9,H/10,H/11 * * * * | -q | too long",
        "0 0 30 2 * | -q | matches no date",
        "1,3,5,7,9,11,13,15,17,19,21,23,25,27,29,31,33,35,37,39,41,43,45,47 * * * * | -q | too long"
      })
  void rejectsInvalidAndConflictingOptions(String cron, String options, String message) {
    CommandLineRun run = CommandLineRun.of(arguments(cron, options, "true"));

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(message);
  }

  @Test
  void acceptsAnExpressionThatIsTooLongOnlyOnceItsRangesAreSplit() throws Exception {
    String cron = "0 1,3,5,7,9,11,13,15,17,19,21,23,25,27,29,31,33,35 10 28-3 NOV-FEB ?";
    assertThat(CronSchedule.parse(cron, ZoneOffset.UTC).expression() + "UTC")
        .hasSizeGreaterThan(JobRecord.MAX_CRON_LENGTH);

    RunProcess run = start(cron, "--zone UTC", "true");

    run.awaitSaid("the next instant is");
    stop(run);
  }

  @Test
  void j7_resolvesHByTheElectionsName() throws Exception {
    RunProcess run = start("H H H H *", "--zone UTC", "true");
    Await.until(() -> command("show", "job").contains("resigned"));
    stop(run);

    assertThat(command("list")).contains("cron '39 20 20 7 *' UTC", "DST");
  }

  @ParameterizedTest
  @CsvSource({"--cron, 0 4 * * *", "--at, 04:00"})
  void warnsOfADefaultZoneThatIsOnlyAnOffset(String option, String time) throws Exception {
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of("run", "job", "--coordinator", uri, option, time, "--", "true"));
    Path said = directory.resolve("said");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(said.toFile());
    builder.environment().put("TZ", "CET-1CEST,M3.5.0,M10.5.0/3");
    started.add(new RunProcess(builder.start(), said));

    RunProcess.awaitIn(said, "is only a fixed offset");
  }

  private String[] arguments(String cron, String options, String script) {
    List<String> line =
        new ArrayList<>(List.of("run", "job", "--coordinator", uri, "--cron", cron));
    line.addAll(List.of(options.split(" ", -1)));
    String log = "echo $INCUMBENT_SCHEDULED_FOR >> " + directory.resolve("runs") + "; ";
    line.addAll(List.of("--", "sh", "-c", log + script));
    return line.toArray(String[]::new);
  }

  private RunProcess start(String cron, String options, String script) throws IOException {
    RunProcess process =
        RunProcess.start(
            directory.resolve(started.size() + ".said"), arguments(cron, options, script));
    started.add(process);
    return process;
  }

  private static void stop(RunProcess run) throws Exception {
    run.signal("TERM");
    assertThat(run.exitCode()).as(run.text()).isEqualTo(143);
  }

  private List<Instant> runs() {
    try {
      return Files.readAllLines(directory.resolve("runs")).stream().map(Instant::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String command(String... words) {
    return CommandLineRun.at(uri, words).out();
  }
}
