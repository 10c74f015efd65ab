package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The list of ordinary trouble in which a job behaves alike in every language. Each scenario runs
 * in all languages at once. The guide lists what differs.
 */
@Tag("languages")
@Execution(ExecutionMode.CONCURRENT)
class ClientScenariosTest {
  private static final List<String> ALL = List.of("java", "python", "node", "go");

  /** For trouble that requires an agent. */
  private static final List<String> LIBRARIES = ALL.subList(1, ALL.size());

  private static final String TOKEN = "the-token-of-the-agent";
  private static final Map<String, List<String>> COMMANDS = new ConcurrentHashMap<>();
  private static final List<PostgresServer> DATABASES = new CopyOnWriteArrayList<>();
  private static final AtomicInteger STARTS = new AtomicInteger();

  @TempDir static Path directory;
  private static ChildProcesses children;
  private static Site defaults;
  private static Site shortLease;

  @BeforeAll
  static void install() throws Exception {
    children = new ChildProcesses(directory);
    Files.writeString(directory.resolve("token"), TOKEN);
    for (ClientPackage library : ClientPackage.values()) {
      String language = library.name().toLowerCase(Locale.ROOT);
      Path project = Files.createDirectory(directory.resolve(language));
      library.install(project);
      Path source = ClientPrograms.APPS.resolve("installed/scenario." + library.extension);
      COMMANDS.put(language, library.compile(project, Files.readString(source)));
    }
    Files.createDirectory(directory.resolve("java"));
    COMMANDS.put(
        "java",
        ChildProcesses.javaCommand(
            System.getProperty("java.class.path"),
            List.of("-Xmx64m", "-XX:TieredStopAtLevel=1"),
            List.of(ScenarioProgram.class.getName())));
    defaults = new Site("");
    shortLease = new Site("5s");
  }

  @AfterAll
  static void stop() throws Exception {
    children.close();
    for (PostgresServer postgres : DATABASES) {
      postgres.stop();
    }
  }

  @Test
  void aStallOfTheDatabaseRepeatsNoRunAndARestartStopsNoJob() throws Exception {
    Site site = new Site("");
    List<App> apps = site.run(ALL, "stall", "wait");
    site.sql(
        "DO $$ BEGIN EXECUTE (SELECT 'LOCK ' || string_agg(tablename, ',') FROM pg_tables"
            + " WHERE tablename LIKE 'incumbent%'); PERFORM pg_sleep(7); END $$");
    for (App app : apps) {
      app.finish();
      assertThat(app.awaitResult(1)).startsWith("succeeded 1");
    }

    site.postgres.restart();
    apps.forEach(App::request);
    apps.forEach(it -> assertThat(it.awaitResult(2)).startsWith("succeeded"));
  }

  @Test
  void sixBlockedSecondsRepeatNoRun() {
    for (App app : defaults.run(ALL, "block", "block")) {
      assertThat(app.awaitResult(1)).startsWith("succeeded 1");
    }
  }

  @Test
  void j3_aPauseBeyondTheLeaseLeavesAnUnknownRunAndIsReported() throws Exception {
    List<App> apps = shortLease.run(ALL, "pause", "wait");
    apps.forEach(it -> it.process.signal("STOP"));
    Thread.sleep(6_000);
    apps.forEach(it -> it.process.signal("CONT"));
    for (App app : apps) {
      Await.until(app::log, () -> app.row(1).startsWith("unknown 1"));
      app.finish();
      String result = app.row(1);
      assertThat(result).contains("onUnknownOutcome");
      if (LIBRARIES.contains(app.language)) {
        assertThat(result).contains("lost its lease", "event loop", "GIL");
        app.awaitLog("lost its lease");
      } else {
        app.awaitLog("the end of its leadership");
      }
    }
  }

  @Test
  void sigtermLetsARunFinishWithinTheShutdownTimeout() throws Exception {
    List<App> apps = defaults.run(ALL, "sigterm", "wait");
    apps.forEach(it -> it.process.signal("TERM"));
    Thread.sleep(6_000); // longer than Python otherwise waits for a coroutine
    for (App app : apps) {
      app.finish();
      assertThat(app.awaitResult(1)).startsWith("succeeded 1");
      assertThat(app.process.awaitEnd(Duration.ofMinutes(1))).as(app::log).isTrue();
    }
  }

  @Test
  void theHistoryHasAnErrorsCause() {
    for (App app : defaults.run(ALL, "error", "fail")) {
      assertThat(app.awaitResult(1)).startsWith("failed 1").contains("no invoice", "disk on fire");
    }
  }

  @Test
  void anIdleTransactionOfAnotherDatabaseUserNamesTheMissingPrivilege() {
    for (App app : shortLease.run(LIBRARIES, "idle", "idle")) {
      assertThat(app.awaitResult(1)).startsWith("failed").contains("pg_signal_backend");
      app.awaitLog("pg_signal_backend");
    }
    assertThat(contentOf(shortLease.agent.log().toFile())).contains("pg_signal_backend");
  }

  @Test
  void aWrongTokenIsReportedOnBothSides() {
    for (String language : LIBRARIES) {
      new App(defaults, language, "token", "wait", 600, "a-token-that-is-wrong")
          .awaitLog("token is missing or wrong");
    }
    assertThat(contentOf(defaults.agent.log().toFile())).contains("token is missing or wrong");
  }

  @Test
  void aSecondApplicationWithTheSameJobNameIsReportedOnBothSides() {
    for (String language : LIBRARIES) {
      App first = new App(defaults, language, "twin", "wait", 600, TOKEN);
      App second = new App(defaults, language, "twin", "wait", 900, TOKEN);
      String report = "'" + first.job + "' differently";
      first.awaitLog(report);
      second.awaitLog(report);
      assertThat(contentOf(defaults.agent.log().toFile())).contains(report);
    }
  }

  @Test
  void j9_anotherApplicationGetsAJobOnlyByTakingItOver() throws Exception {
    Site shop = new Site(defaults.postgres, "", "agent", "--application=shop");
    for (App app : shop.start("shared", "wait")) {
      shop.awaitLog("Job '" + app.job + "' runs");
    }
    Site blog = new Site(defaults.postgres, "", "agent", "--application=blog");
    blog.start("shared", "wait").forEach(it -> it.awaitLog("belongs to application 'shop'"));

    Site heir =
        new Site(defaults.postgres, "", "agent", "--application=store", "--takes-over-from=shop");
    for (App app : heir.start("shared", "wait")) {
      String warning = "Job '%s' of application 'shop' is also scheduled by application 'store'";
      shop.awaitLog(warning.formatted(app.job));
    }
  }

  @Test
  void aServiceOutlivesRefusedLogins() throws Exception {
    Site site = new Site("5s");
    List<App> apps = site.lead("login");
    site.sql("ALTER USER agent NOLOGIN");
    site.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'agent'");
    Await.until(() -> site.agent.metrics().contains("{state=\"standby\"} 3"));
    apps.forEach(it -> it.awaitLog("not permitted to log in"));

    site.sql("ALTER USER agent LOGIN");
    for (App app : apps) {
      Await.until(app::log, () -> app.output().matches("(?s).*to log in.*serving\n.*"));
    }
  }

  @Test
  void aStandbyThatCannotClaimIsReportedOnBothSides() throws Exception {
    Site site = new Site("60s");
    site.lead("standby");
    site.sql("CREATE USER reader; GRANT SELECT ON incumbent_fence TO reader");
    Site reader = new Site(site.postgres, "60s", "reader");
    reader.start("standby", "serve").forEach(it -> it.awaitLog("permission denied"));
    reader.awaitLog("permission denied");
    assertThat(reader.agent.metrics()).contains("incumbent_work_problem{");

    site.sql("GRANT UPDATE ON incumbent_fence TO reader");
    Await.until(() -> !reader.agent.metrics().contains("incumbent_work_problem{"));
  }

  /** A proxy delays their calls, because a computation does not block them in every language. */
  @Test
  void oneOfTwoBusyWorkersStartsTheRun() throws Exception {
    Site site = new Site("20s");
    try (TcpProxy proxy = new TcpProxy(site.agent.port())) {
      site.agentUrl = "http://127.0.0.1:" + proxy.port();
      List<App> apps = site.start("busy", "wait");
      site.start("busy", "wait");
      Await.until(() -> site.agent.metrics().contains("{state=\"standby\"} 6"));
      proxy.delayBy(Duration.ofMillis(700));
      apps.forEach(App::request);
      for (App app : apps) {
        app.finish();
        assertThat(app.awaitResult(1)).startsWith("succeeded 1");
        // A poll that is already in the proxy fetches an offer in time, so a miss can take more
        // runs.
        String miss = "'" + app.job + "' did not fetch a run";
        for (int run = 2; run <= 10 && !site.agent.output().contains(miss); run++) {
          app.request();
          assertThat(app.awaitResult(run)).startsWith("succeeded 1");
        }
        site.awaitLog(miss);
      }
    }
  }

  /** The healthy workers start after the offer, which they could otherwise take themselves. */
  @Test
  void aDeadWorkerLeavesItsRunToAnotherAgent() throws Exception {
    Site site = new Site("60s");
    Site other = new Site(site.postgres, "60s", "agent");
    List<App> dead = site.start("dead", "wait");
    Await.until(() -> site.agent.metrics().contains("{state=\"standby\"} 3"));
    dead.forEach(it -> it.process.crash());
    dead.forEach(App::request);
    Await.until(() -> site.agent.metrics().contains("{state=\"standby\"} 0"));

    for (App app : other.start("dead", "wait")) {
      app.finish();
      assertThat(app.awaitResult(1)).startsWith("succeeded 1");
      site.awaitLog("'" + app.job + "' did not fetch a run within 1 s");
    }
  }

  /** A database and its agent. The libraries log in as another user than the agent does. */
  private static final class Site {
    final PostgresServer postgres;
    final String url;
    final String ttl;
    final AgentProcess agent;

    /** Where new applications find the agent. */
    String agentUrl;

    /** An empty TTL selects the defaults. */
    Site(String ttl) throws Exception {
      this(newDatabase(), ttl, "agent");
    }

    Site(PostgresServer postgres, String ttl, String fenceUser, String... more) {
      this.postgres = postgres;
      this.ttl = ttl;
      url = postgres.url().replace("user=postgres", "user=agent");
      List<String> options = new ArrayList<>(List.of(more));
      options.add("--coordinator=" + url);
      options.add("--fence=db=" + url.replace("user=agent", "user=" + fenceUser));
      options.add("--token-file=" + directory.resolve("token"));
      if (!ttl.isEmpty()) {
        options.add("--ttl=" + ttl);
      }
      agent = AgentProcess.start(children, Ports.free(), options.toArray(String[]::new));
      agentUrl = agent.url();
    }

    private static PostgresServer newDatabase() throws Exception {
      PostgresServer postgres = PostgresServer.begin();
      DATABASES.add(postgres);
      sql(
          postgres,
          "CREATE USER agent; CREATE USER shop; GRANT CREATE ON SCHEMA public TO agent; ALTER"
              + " DEFAULT PRIVILEGES FOR USER agent GRANT SELECT, INSERT, UPDATE ON TABLES TO shop");
      return postgres;
    }

    /** Starts an application with each library. */
    List<App> start(String scenario, String behaviour) {
      return LIBRARIES.stream()
          .map(it -> new App(this, it, scenario, behaviour, 600, TOKEN))
          .toList();
    }

    /** Starts a fenced service with each library, and returns when all lead. */
    List<App> lead(String scenario) {
      for (String language : LIBRARIES) {
        String name = scenario + "-" + language;
        CommandLineRun run =
            CommandLineRun.at(
                url,
                "fence",
                "create",
                "--url=" + url,
                "--scope=" + name,
                "--election=" + name,
                "--timeout=60s");
        assertThat(run.exitCode()).as(run.err()).isZero();
      }
      List<App> apps = start(scenario, "serve");
      apps.forEach(it -> it.awaitLog("serving\n"));
      return apps;
    }

    void awaitLog(String text) {
      Await.until(
          () -> "'" + text + "' in " + contentOf(agent.log().toFile()),
          () -> agent.output().contains(text));
    }

    /** Starts an application in each language, and returns when each has started a run. */
    List<App> run(List<String> languages, String scenario, String behaviour) {
      List<App> apps =
          languages.stream().map(it -> new App(this, it, scenario, behaviour, 600, TOKEN)).toList();
      apps.forEach(App::request);
      apps.forEach(it -> it.awaitLog("started\n"));
      return apps;
    }

    /** Returns the first value of the result, if there is one. */
    String sql(String text) throws SQLException {
      return sql(postgres, text);
    }

    private static String sql(PostgresServer postgres, String text) throws SQLException {
      try (Connection connection = DriverManager.getConnection(postgres.url());
          Statement sql = connection.createStatement()) {
        ResultSet rows = sql.execute(text) ? sql.getResultSet() : null;
        return rows != null && rows.next() ? rows.getString(1) : "";
      }
    }
  }

  /** A process with one job, which runs on request, or with one service. */
  private static final class App {
    final Site site;
    final String language;
    final String job;
    final ChildProcess process;

    App(Site site, String language, String scenario, String behaviour, int timeout, String token) {
      this.site = site;
      this.language = language;
      job = scenario + "-" + language;
      List<String> command =
          new ArrayList<>(List.of("env", "-C", directory.resolve(language).toString()));
      command.addAll(List.of("PGHOST=127.0.0.1", "PGPORT=" + site.postgres.port(), "PGUSER=shop"));
      command.addAll(List.of("PGSSLMODE=disable", "PGDATABASE=postgres", "JDBC_URL=" + site.url));
      command.add("INCUMBENT_AGENT=" + site.agentUrl);
      command.add("INCUMBENT_AGENT_TOKEN=" + token);
      command.add("TTL=" + site.ttl);
      command.addAll(COMMANDS.get(language));
      command.addAll(List.of(job, behaviour, Integer.toString(timeout)));
      process = children.start(command, job + "-" + STARTS.incrementAndGet(), _ -> {});
    }

    void request() {
      String isStored = "SELECT 1 FROM incumbent_job WHERE job = '" + job + "'";
      Await.until(
          this::log,
          () ->
              site.sql("SELECT to_regclass('incumbent_job')") != null
                  && !site.sql(isStored).isEmpty());
      CommandLineRun run =
          CommandLineRun.at(site.url, "jobs", "run", job, "--wait=0s", "--timeout=60s");
      assertThat(run.exitCode()).as(run.err()).isZero();
    }

    /** Lets a job with the behaviour {@code wait} return, from now on. */
    void finish() throws IOException {
      Files.createFile(directory.resolve(language).resolve(job + ".end"));
    }

    /** A run's state, attempts and detail. */
    String row(int run) throws SQLException {
      return site.sql(
          "SELECT concat_ws(' ', state, attempts, detail) FROM incumbent_job WHERE job = '%s' AND run = %d"
              .formatted(job, run));
    }

    String awaitResult(int run) {
      String[] row = {""};
      Await.until(() -> row[0] + log(), () -> (row[0] = row(run)).matches("(succeeded|failed) .*"));
      return row[0] + " [" + job + "]";
    }

    void awaitLog(String text) {
      Await.until(() -> "'" + text + "' in " + log(), () -> output().contains(text));
    }

    String log() {
      return job + ": " + output() + contentOf(site.agent.log().toFile());
    }

    private String output() {
      return contentOf(children.log(process.name()).toFile());
    }
  }
}
