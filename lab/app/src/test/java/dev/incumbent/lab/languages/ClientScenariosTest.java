package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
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
import java.util.stream.Stream;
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
  private static final List<Site> SITES = new CopyOnWriteArrayList<>();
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
    for (Site site : SITES) {
      site.postgres.stop();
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
  void aPauseBeyondTheLeaseRepeatsTheRunAndIsReported() throws Exception {
    List<App> apps = shortLease.run(ALL, "pause", "wait");
    apps.forEach(it -> it.process.signal("STOP"));
    Thread.sleep(6_000);
    apps.forEach(it -> it.process.signal("CONT"));
    for (App app : apps) {
      Await.until(app::log, () -> app.row(1).startsWith("running 2"));
      app.finish();
      String result = app.awaitResult(1);
      assertThat(result).startsWith("succeeded");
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

  /** A database and its agent. The libraries log in as another user than the agent does. */
  private static final class Site {
    final PostgresServer postgres = PostgresServer.begin();
    final String url = postgres.url().replace("user=postgres", "user=agent");
    final String ttl;
    final AgentProcess agent;

    /** An empty TTL selects the defaults. */
    Site(String ttl) throws Exception {
      this.ttl = ttl;
      SITES.add(this);
      sql(
          "CREATE USER agent; CREATE USER shop; GRANT CREATE ON SCHEMA public TO agent; ALTER"
              + " DEFAULT PRIVILEGES FOR USER agent GRANT SELECT, INSERT, UPDATE ON TABLES TO shop");
      String[] options =
          Stream.of(
                  "--coordinator=" + url,
                  "--fence=db=" + url,
                  "--token-file=" + directory.resolve("token"),
                  "--ttl=" + ttl)
              .filter(it -> !it.endsWith("="))
              .toArray(String[]::new);
      agent = AgentProcess.start(children, Ports.free(), options);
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
      try (Connection connection = DriverManager.getConnection(postgres.url());
          Statement sql = connection.createStatement()) {
        ResultSet rows = sql.execute(text) ? sql.getResultSet() : null;
        return rows != null && rows.next() ? rows.getString(1) : "";
      }
    }
  }

  /** A process with one job, which runs on request. */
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
      command.add("INCUMBENT_AGENT=" + site.agent.url());
      command.add("INCUMBENT_AGENT_TOKEN=" + token);
      command.add("TTL=" + site.ttl);
      command.addAll(COMMANDS.get(language));
      command.addAll(List.of(job, behaviour, Integer.toString(timeout)));
      process = children.start(command, job + "-" + STARTS.incrementAndGet(), line -> {});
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
