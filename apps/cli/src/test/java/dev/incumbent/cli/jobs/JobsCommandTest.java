package dev.incumbent.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code jobs} commands beside a running application, on a database with a password. */
@Tag("cli")
class JobsCommandTest {
  private static final String PASSWORD = "not-to-be-shown";

  @TempDir Path directory;
  private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
  private final AtomicInteger runs = new AtomicInteger();
  private Incumbent incumbent;
  private Jobs jobs;

  @BeforeEach
  void startApplication() throws Exception {
    Files.writeString(directory.resolve("password"), PASSWORD + "\n");
    DriverDataSource database = new DriverDataSource(url + ";DB_CLOSE_DELAY=-1", "app", PASSWORD);
    incumbent = Incumbent.connect(database);
    jobs =
        Jobs.builder(incumbent, FencedDataSource.of(database))
            .candidate("replica")
            .pollInterval(Duration.ofMillis(50))
            .build();
  }

  @AfterEach
  void stopApplication() {
    jobs.close();
    incumbent.close();
  }

  private void deploy() {
    jobs.schedule(
        JobDefinition.of("invoices", "0 4 29 2 *", ZoneId.of("Europe/Berlin")),
        _ -> runs.incrementAndGet());
  }

  @Test
  void listsRunsPausesAndResumes() {
    deploy();
    assertThat(jobs("list").out())
        .contains("invoices  cron '0 4 29 2 *' Europe/Berlin; no success yet; next run");
    assertThat(jobs("history invoices").err()).contains("has not run yet");

    assertThat(json("pause invoices").get("changed").getAsBoolean()).isTrue();
    assertThat(jobs("pause invoices").out()).contains("already paused");
    assertThat(jobs("list").out()).contains("PAUSED").doesNotContain("next run");
    assertThat(json("run invoices --wait 60s").getAsJsonObject("run").get("runner").getAsString())
        .isEqualTo("replica");
    Await.until(() -> jobs("history invoices").out().contains("succeeded on replica; requested"));
    assertThat(jobs("resume invoices").out()).contains("is resumed");

    assertThat(runs).hasValue(1);
    assertThat(json("list").get("paused").getAsBoolean()).isFalse();
    assertThat(json("history invoices --limit 1").get("state").getAsString())
        .isEqualTo("succeeded");

    assertThat(jobs("remove invoices").out()).contains("is removed");
    assertThat(jobs("history invoices").out()).doesNotContain("succeeded");
  }

  private void deploy(String... names) {
    Stream.of(names).forEach(it -> jobs.schedule(JobDefinition.onRequest(it), _ -> {}));
  }

  private List<String> pausedJobs() {
    return jobs.list().stream().filter(JobInfo::paused).map(JobInfo::name).toList();
  }

  /** Runs the last line of the output as a shell would split it. */
  private CommandLineRun runLastLine(CommandLineRun printed) throws Exception {
    String command = printed.out().lines().reduce((_, last) -> last).orElseThrow();
    Process shell =
        new ProcessBuilder("sh", "-c", "incumbent() { printf '%s\\n' \"$@\"; }; " + command)
            .start();
    String[] words = shell.inputReader().lines().toArray(String[]::new);
    return CommandLineRun.with(Map.of("INCUMBENT_JDBC_PASSWORD", PASSWORD), "", words);
  }

  @Test
  void pausesAllAndPrintsTheCommandThatResumesExactlyThose() throws Exception {
    deploy("a", "before", "c", "d");
    jobs.pause("before");

    CommandLineRun paused =
        CommandLineRun.at(url + ";PASSWORD=" + PASSWORD + ";USER=app", "jobs", "pause", "--all");
    assertThat(paused.out()).endsWith("incumbent jobs resume --url '" + url + ";USER=app' a c d\n");
    assertThat(paused.err()).contains("Set $INCUMBENT_JDBC_PASSWORD").doesNotContain(PASSWORD);
    assertThat(pausedJobs()).containsExactly("a", "before", "c", "d");
    assertThat(jobs("pause --all --json").out()).endsWith("{\"jobs\":[],\"resumeCommand\":null}\n");

    jobs.unschedule("c");
    jobs.store().remove("c");
    CommandLineRun resumed = runLastLine(paused);
    assertThat(resumed.err()).contains("There is no job 'c'");
    assertThat(resumed.exitCode()).isEqualTo(ExitCode.NO);
    assertThat(pausedJobs()).containsExactly("before");

    assertFails(jobs("pause"), ExitCode.BAD_INPUT, "either NAME or --all");
    assertFails(jobs("pause a --all"), ExitCode.BAD_INPUT, "either NAME or --all");
  }

  @Test
  void aPauseOfAllThatFailsHalfWayStillPrintsTheCommand() throws Exception {
    deploy("a", "b", "c");
    try (Connection connection = DriverManager.getConnection(url, "app", PASSWORD);
        Statement statement = connection.createStatement()) {
      statement.execute("ALTER TABLE incumbent_job ADD CHECK (job <> 'b' OR paused = 0)");
    }

    CommandLineRun failed = jobs("pause --all");
    assertThat(failed.exitCode()).isNotZero();
    assertThat(failed.err()).contains("not all jobs are paused: job 'b' may be");
    assertThat(failed.out()).endsWith(" --user app a b\n");
    assertThat(pausedJobs()).containsExactly("a");
    assertThat(runLastLine(failed).exitCode()).isZero();
    assertThat(pausedJobs()).isEmpty();
  }

  @Test
  void runsAPastInstantAndNeverDropsThatRequestSilently() {
    deploy();
    assertFails(jobs("run invoices --for 2020-02-29"), ExitCode.BAD_INPUT, "not valid");
    assertFails(jobs("run invoices --for 2999-01-01T00:00Z"), ExitCode.BAD_INPUT, "future");

    assertThat(jobs("run job/invoices --for 2020-02-29T04:00+01:00 --wait 60s").out())
        .contains("job 'invoices' has started: run 1  2020-02-29T03:00:00Z");

    jobs.close();
    jobs.runNow("invoices");
    assertFails(jobs("run invoices --for 2020-02-29T03:00Z"), ExitCode.NO, "earlier request");
  }

  @Test
  void warnsOfAnInstantThatIsActiveRequestedOrHasSucceededAndStillRunsIt() {
    CountDownLatch mayEnd = new CountDownLatch(1);
    jobs.schedule(
        JobDefinition.onRequest("invoices"),
        _ -> {
          if (runs.incrementAndGet() == 1) {
            throw new IllegalStateException("no luck");
          }
          mayEnd.await();
        });
    String repeat = "run invoices --for 2020-02-29T03:00Z --wait ";
    assertThat(jobs(repeat + "60s").err()).isEmpty();
    Await.until(() -> jobs.store().get("invoices").failed());
    assertThat(jobs(repeat + "60s").err()).isEmpty();

    CommandLineRun queued = jobs(repeat + "0 --json");
    assertThat(queued.err()).contains("run 2 for this instant is still active");
    assertThat(queued.exitCode()).isZero();
    assertThat(queued.out())
        .isEqualTo("{\"job\":\"invoices\",\"alreadyRequested\":false,\"run\":null}\n");
    assertFails(jobs(repeat + "0"), ExitCode.NO, "a run is already requested");
    assertThat(jobs(repeat + "0 --json").err()).startsWith("{\"error\":").hasLineCount(1);

    mayEnd.countDown();
    Await.until(() ->
        jobs("history invoices --limit 1").out().startsWith("3  2020-02-29T03:00:00Z  succeeded"));
    assertThat(jobs(repeat + "60s").err()).contains("run 3 for this instant has succeeded");
    Await.until(() -> runs.get() == 4);
    assertThat(jobs("run invoices --for 2020-03-01T03:00Z --wait 60s").err()).isEmpty();
  }

  @Test
  void requestsAnInstantEvenIfTheHistoryCannotBeRead() throws Exception {
    deploy();
    jobs("run invoices --wait 60s");
    jobs("run invoices --wait 60s");
    try (Connection connection = DriverManager.getConnection(url, "app", PASSWORD);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate("UPDATE incumbent_job SET state = 'unreadable' WHERE run = 1");
    }

    CommandLineRun queued = jobs("run invoices --for 2020-02-29T03:00Z --wait 0");

    assertThat(queued.exitCode()).as(queued.err()).isZero();
    assertThat(queued.err()).contains("cannot check whether this instant has already run");
    Await.until(() -> runs.get() == 3);
  }

  @Test
  void eachResumeReportsWhatIsStillPaused() {
    String uri = url + ";USER=app;PASSWORD=" + PASSWORD;
    deploy();
    jobs("pause job/invoices");
    assertThat(CommandLineRun.at(uri, "resume", "job/invoices").err()).contains("is still paused");
    jobs("run invoices --wait 60s");

    CommandLineRun resumed = CommandLineRun.at(uri, "resume", "job/invoices");
    assertThat(resumed.out()).contains("only the election");
    assertThat(resumed.err()).contains("is still paused. Run 'incumbent jobs resume invoices'");

    assertThat(CommandLineRun.at(uri, "pause", "job/invoices").exitCode()).isZero();
    assertThat(CommandLineRun.at(uri, "jobs", "resume", "job/invoices").err())
        .contains("is still paused. Run 'incumbent resume job/invoices'");
    Await.until(() -> jobs("history invoices").out().contains("succeeded"));
    assertFails(
        CommandLineRun.at(uri, "jobs", "run", "invoices", "--wait", "1s"),
        ExitCode.NO,
        "Its election is paused. Run 'incumbent resume job/invoices'");
    assertFails(jobs("run invoices --wait 1s"), ExitCode.NO, "'job/invoices' is not paused");
    assertThat(CommandLineRun.at(uri, "resume", "job/invoices").err()).doesNotContain("paused");
    assertThat(CommandLineRun.at(uri, "jobs", "resume", "invoices").err()).doesNotContain("paused");
  }

  @Test
  void cancelsSkipsAndResumesWithoutCatchingUp() throws InterruptedException {
    deploy();
    CountDownLatch started = new CountDownLatch(1);
    jobs.schedule(
        JobDefinition.onRequest("export"),
        _ -> {
          started.countDown();
          new CountDownLatch(1).await();
        });
    jobs.runNow("export");
    Await.until(started);

    assertThat(jobs("cancel export").out()).contains("run 1 of job 'export' is cancelled");
    assertThat(json("history export").get("cancelled").getAsBoolean()).isTrue();
    assertThat(json("cancel export").get("changed").getAsBoolean()).isFalse();
    assertFails(jobs("skip export"), ExitCode.NO, "no scheduled run");
    assertFails(jobs("cancel exprot"), ExitCode.NO, "no job 'exprot'");

    long next = jobs.store().get("invoices").nextRun().orElseThrow().toEpochMilli();
    assertThat(json("skip invoices").get("skippedAtMillis").getAsLong()).isEqualTo(next);
    jobs.close();
    jobs.schedule(JobDefinition.of("tick", "* * * * * *", ZoneId.of("UTC")), _ -> {});
    jobs.close();
    Await.until(() -> jobs.store().get("tick").overdue().toSeconds() >= 2);
    jobs("pause tick");
    long startNanos = System.nanoTime();
    assertThat(jobs("resume tick --no-catch-up").out()).contains("is resumed");
    assertThat(jobs.store().get("tick").overdue())
        .isLessThan(Duration.ofNanos(System.nanoTime() - startNanos).plusSeconds(1));
  }

  @Test
  void reportsThatNoReplicaPickedUpARequestAndKeepsItQueued() {
    deploy();
    jobs.close();

    assertFails(jobs("run invoices --wait 300ms"), ExitCode.NO, "no replica has picked up");
    assertThat(json("run invoices --wait 0").get("alreadyRequested").getAsBoolean()).isTrue();
    assertThat(jobs("list").out()).contains("a requested run is waiting");

    deploy();
    Await.until(() -> runs.get() == 1);
  }

  @Test
  void namesTheRunThatARequestWaitsForAndPrintsItsErrorOnOneLine() {
    CountDownLatch fails = new CountDownLatch(1);
    jobs.schedule(
        JobDefinition.onRequest("export"),
        _ -> {
          fails.await();
          throw new IllegalStateException("no\n\u001b[2Jluck");
        });
    assertThat(jobs("run export --wait 60s").out()).contains("has started", "running on replica");

    assertFails(jobs("run export --wait 300ms"), ExitCode.NO, "starts after run 1");
    fails.countDown();

    // The first run's failure is listed too, until the queued request starts.
    Await.until(() -> jobs("history export").out().lines().count() == 2);
    Await.until(() -> jobs("list").out().contains("last run failed on replica"));
    assertThat(jobs("list").out()).contains("luck", "FAILED").doesNotContain("\u001b");
    assertThat(jobs("history export").out())
        .hasLineCount(2)
        .contains("luck")
        .doesNotContain("\u001b");
  }

  @Test
  void reportsWhatIsMissingOrInvalid() {
    assertFails(jobs("list"), ExitCode.NO, "incumbent_job does not exist");
    deploy();
    assertFails(jobs("pause invoice"), ExitCode.NO, "[invoices]");
    assertFails(jobs("run a'b"), ExitCode.BAD_INPUT, "not valid");
    assertFails(jobs("history invoices --limit 0"), ExitCode.BAD_INPUT, "--limit");
    assertFails(jobs("history invoices --since 0"), ExitCode.BAD_INPUT, "--since");
    assertThat(jobs("history invoices --since 5").err()).contains("has no run 5 yet");
    assertFails(jobs("list --schema a;b"), ExitCode.BAD_INPUT, "schema");
    assertFails(CommandLineRun.of("jobs", "history", "a"), ExitCode.BAD_INPUT, "--url is missing");
  }

  @Test
  void usesTheCoordinatorsDatabaseByDefault() {
    deploy();
    Map<String, String> environment =
        Map.of("INCUMBENT_COORDINATOR", url + ";USER=app;PASSWORD=" + PASSWORD);

    assertThat(CommandLineRun.with(environment, "", "jobs", "list").out()).contains("invoices");
  }

  @Test
  void listShowAndJobsListAgreeOnEveryKindOfJob() {
    String uri = url + ";USER=app;PASSWORD=" + PASSWORD;
    assertThat(CommandLineRun.at(uri, "run", "backup", "--every", "1h", "--", "false").exitCode())
        .isOne();
    assertThat(CommandLineRun.at(uri, "jobs", "list").out())
        .contains("backup  every 1h", "(exit code 1)", "FAILED");
    jobs.schedule(
        JobDefinition.onRequest("export"),
        _ -> {
          throw new IllegalStateException("no luck");
        });
    jobs.runNow("export");
    Await.until(() -> jobs.store().get("export").failed());
    assertThat(CommandLineRun.at(uri, "run", "migrate", "--wait", "0", "--", "false").exitCode())
        .isOne();

    List<JsonObject> listed = objects(CommandLineRun.at(uri, "jobs", "list", "--json"));
    assertThat(listed)
        .extracting(it -> it.get("job").getAsString())
        .containsExactly("backup", "export");
    List<JsonObject> elections = objects(CommandLineRun.at(uri, "list", "--json"));
    assertThat(elections)
        .extracting(it -> it.get("kind").getAsString())
        .containsExactly("job", "job", "lock");
    for (int i = 0; i < listed.size(); i++) {
      String election = listed.get(i).get("election").getAsString();
      JsonObject shown = objects(CommandLineRun.at(uri, "show", election, "--json")).getFirst();
      assertThat(listed.get(i).get("problems")).hasToString("[\"failed\"]");
      for (String field : List.of("problems", "jobStatus")) {
        assertThat(listed.get(i).get(field))
            .isEqualTo(shown.get(field))
            .isEqualTo(elections.get(i).get(field));
      }
    }
  }

  private static List<JsonObject> objects(CommandLineRun run) {
    return run.out().lines().map(it -> JsonParser.parseString(it).getAsJsonObject()).toList();
  }

  @Test
  void exitsWithThreeAndPrintsNoPasswordWithoutADatabase() throws Exception {
    deploy();
    assertFails(
        CommandLineRun.of("jobs", "list", "--url", url + ";USER=other;PASSWORD=" + PASSWORD),
        ExitCode.UNREACHABLE,
        "cannot be read");
    String postgres = "jdbc:postgresql://app:" + PASSWORD + "@127.0.0.1:%d/app";
    assertFails(
        CommandLineRun.of("jobs", "run", "invoices", "--url", postgres.formatted(Ports.free())),
        ExitCode.UNREACHABLE,
        "");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String hanging = postgres.formatted(silent.getLocalPort());
      assertFails(
          CommandLineRun.of("jobs", "pause", "invoices", "--timeout", "300ms", "--url", hanging),
          ExitCode.UNREACHABLE,
          "did not answer within 300ms");
    }
  }

  private static void assertFails(CommandLineRun run, int code, String message) {
    assertThat(run.exitCode()).as(run.err()).isEqualTo(code);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains(message).doesNotContain(PASSWORD, "\tat ");
  }

  private CommandLineRun jobs(String words) {
    return CommandLineRun.with(
        Map.of("INCUMBENT_JDBC_PASSWORD_FILE", directory.resolve("password").toString()),
        "",
        ("jobs " + words + " --timeout 60s --user app --url " + url).split(" ", -1));
  }

  private JsonObject json(String words) {
    CommandLineRun run = jobs(words + " --json");
    assertThat(run.exitCode()).as(run.err()).isZero();
    return JsonParser.parseString(run.out()).getAsJsonObject();
  }
}
