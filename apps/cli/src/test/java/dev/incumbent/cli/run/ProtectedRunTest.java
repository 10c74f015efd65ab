package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code fence protect}, {@code run --pgoptions} and {@code doctor} on PostgreSQL (S-14). */
@Tag("postgresql")
@Timeout(240)
@ExtendWith(ClassArchive.class)
@EnabledOnOs(OS.LINUX)
final class ProtectedRunTest {
  private static final String PASSWORD = "planted-password";

  private static PostgresServer server;
  private static String url;

  @TempDir Path directory;
  private FencedRuns runs;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
    url =
        "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&password=%s"
            .formatted(server.port(), PASSWORD);
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void createTables() throws SQLException {
    runs = new FencedRuns(directory);
    query("DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE shipment (who text)");
    runs.succeed("fence create --election job --scope job --url " + url);
  }

  @AfterEach
  void end() {
    runs.close();
  }

  private static List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
    }
    return values;
  }

  private static String psql() {
    return "%s -X -v ON_ERROR_STOP=1 -h 127.0.0.1 -p %d -U postgres"
        .formatted(ServerProgram.INITDB.path().resolveSibling("psql"), server.port());
  }

  private static String insert(String who) {
    return psql() + " -c \"INSERT INTO shipment VALUES ('" + who + "')\"";
  }

  /** The script has left its process group, as one on a frozen host escapes its watchdog. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPausedScriptWritesAfterItsSuccessorOnlyIfTheTableIsUnprotected(boolean isProtected)
      throws Exception {
    if (isProtected) {
      runs.succeed("fence protect shipment --election job --url " + url);
    }
    Path log = directory.resolve("log");
    Path resume = directory.resolve("resume");
    Path script =
        Files.writeString(
            directory.resolve("script"),
            """
            %s; echo paused
            until [ -e %s ] || [ ! -d %s ]; do sleep 0.1; done
            %s; echo finished
            """
                .formatted(insert("first"), resume, directory, insert("stale")));
    String options = "--ttl 6s --grace 200ms --pgoptions --fence " + url;
    RunProcess first =
        runs.start(options, "setsid sh %s >%s 2>&1 </dev/null & sleep 600".formatted(script, log));
    RunProcess.awaitIn(log, "paused");
    first.close();

    RunProcess successor = runs.start(options, insert("successor"));
    assertThat(successor.exitCode()).as(successor.text()).isZero();
    Files.createFile(resume);
    RunProcess.awaitIn(log, "finished");

    if (isProtected) {
      assertThat(query("TABLE shipment")).containsExactly("first", "successor");
      assertThat(log).content().contains("grant is stale");
    } else {
      assertThat(query("TABLE shipment")).containsExactly("first", "successor", "stale");
    }
  }

  @Test
  void appendsToInheritedOptionsAndEscapesTheScope() throws Exception {
    String scope = "a b\\c";
    CommandLineRun created =
        CommandLineRun.at(
            runs.coordinator(),
            "fence",
            "create",
            "--election=job",
            "--scope=" + scope,
            "--url=" + url);
    assertThat(created.exitCode()).as(created.err()).isZero();
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of("run", "job", "--coordinator", runs.coordinator(), "--pgoptions"));
    line.addAll(List.of("--fence", url + "#scope=a%20b%5Cc", "--", "sh", "-c"));
    line.add(
        psql() + " -Atc 'SHOW work_mem' -c 'SHOW incumbent.scope' -c 'SHOW incumbent.grant_id'");
    Path said = directory.resolve("said");
    ProcessBuilder builder = new ProcessBuilder(line).redirectOutput(said.toFile());
    builder.environment().put("PGOPTIONS", "-c work_mem=7MB -c incumbent.grant_id=outer");
    try (RunProcess run = new RunProcess(builder.start(), said)) {
      assertThat(run.exitCode()).isZero();
      String grant = query("SELECT max(grant_id) FROM incumbent_fence").getFirst();
      assertThat(run.text().lines()).containsExactly("7MB", scope, grant);
    }
  }

  @Test
  void aScriptWithoutTheOptionIsRejected() throws Exception {
    query(runs.command("fence protect shipment --election job --print").out());
    RunProcess run = runs.start("--fence " + url, insert("unfenced"));
    assertThat(run.exitCode()).isNotZero();
    assertThat(run.text()).contains("has no grant", "--pgoptions");
    query(runs.command("fence unprotect shipment --print").out());
    query("INSERT INTO shipment VALUES ('anyone')");
  }

  @Test
  void aMissingFenceIsReportedWithTheCommandThatCreatesIt() throws Exception {
    query("DROP TABLE incumbent_fence");
    String open = url.replace("&password=" + PASSWORD, "");
    String protect = "fence protect shipment --election job --url " + open;
    String create =
        "incumbent fence create --url %s --user postgres --scope job --election job --coordinator %s"
            .formatted(url.split("\\?", -1)[0], runs.coordinator());
    assertThat(runs.command(protect).err().strip()).endsWith(create);
    assertThat(runs.command("run job --fence " + open + " -- true").err().strip()).endsWith(create);
    assertThat(runs.command("run job --fence " + url + " -- true").err())
        .contains("--url <the same URI>")
        .doesNotContain(PASSWORD);

    runs.succeed(create.replaceAll("^incumbent | --coordinator .*", ""));
    runs.succeed(protect);
    query("DROP TABLE incumbent_fence");
    CommandLineRun doctor = runs.command("doctor --fence " + url);
    assertThat(doctor.out()).contains("FAIL  protection", "shipment rejects even its leader");
  }

  @Test
  void aScheduledJobWritesToItsTable() throws Exception {
    CommandLineRun protect = runs.command("fence protect shipment --job nightly --url " + url);
    assertThat(protect.err()).contains("'job/nightly' does not exist yet");
    FencedDataSource database = FencedDataSource.of(new DriverDataSource(url, "", ""));
    try (Incumbent incumbent = Incumbent.connect(runs.coordinator());
        Jobs jobs = Jobs.builder(incumbent, database).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("nightly", "* * * * * *", ZoneOffset.UTC),
          (_, connection) -> {
            try (Statement statement = connection.createStatement()) {
              statement.execute("INSERT INTO shipment VALUES ('job')");
            }
          });
      Await.until(() -> query("TABLE shipment").contains("job"));
    }
  }

  @Test
  void reportsChangesAndListsTables() throws Exception {
    String protect = "fence protect shipment --json --election job --url " + url;
    String show = "fence show --scope job --url " + url;
    assertThat(runs.command(protect).out()).contains("\"changed\":true");
    assertThat(runs.command(protect).out()).contains("\"changed\":false");
    assertThat(runs.command(protect + " --operations update,delete --shards g").err())
        .contains("replaces the earlier rule");
    assertThat(runs.command(show).out())
        .contains("public.shipment", "'g/shard/N' or 'job' can update, delete, truncate");
    CommandLineRun healthy = CommandLineRun.at(url, "doctor");
    assertThat(healthy.out()).contains("ok    protection  protected tables: public.shipment");

    query("ALTER TABLE shipment DISABLE TRIGGER USER");
    assertThat(runs.command(show).out()).contains("the trigger is disabled on public.shipment");
    assertThat(runs.command(show + " --json").out()).contains("\"disabled\":[\"public.shipment\"]");
    CommandLineRun doctor = runs.command("doctor --fence " + url);
    assertThat(doctor.exitCode()).isEqualTo(ExitCode.NO);
    assertThat(doctor.out()).contains("FAIL  protection", "disabled").doesNotContain(PASSWORD);

    String unprotect = "fence unprotect shipment --url " + url;
    assertThat(runs.command(unprotect).out()).contains("no longer protected");
    assertThat(runs.command(unprotect).out()).contains("was not protected");
    assertThat(CommandLineRun.at(url, "doctor").out()).doesNotContain("protection");
  }

  @Test
  void reportsAndReplacesAnOutdatedTriggerFunction() throws Exception {
    String protect = "fence protect shipment --json --election job --url " + url;
    runs.succeed(protect);
    query(
        "UPDATE pg_proc SET prosrc = regexp_replace(prosrc, 'PERFORM .*? FROM', 'PERFORM FROM')"
            + " WHERE proname = 'incumbent_protect'");
    assertThat(runs.command("doctor --fence " + url).out())
        .contains("WARN  protection", "outdated", "fence protect");
    assertThat(runs.command(protect).out()).contains("\"changed\":true", "\"outdated\":false");
  }

  @Test
  void printsAMigrationThatRunsWithoutAFence() throws Exception {
    query("DROP TABLE incumbent_fence");
    String migration =
        runs.command("schema jdbc:postgresql: --fence").out()
            + runs.command("fence protect shipment --election job --print").out();
    query(migration + migration);
    assertThat(runs.command("doctor --fence " + url).out())
        .contains("ok    protection  protected tables: public.shipment");
  }

  @Test
  void givesUpOnABusyTableAndOnAnUnreachableDatabase() throws Exception {
    try (Connection busy = DriverManager.getConnection(url);
        Statement statement = busy.createStatement()) {
      statement.execute("BEGIN; DELETE FROM shipment");
      CommandLineRun run = runs.command("fence protect shipment --election job --url " + url);
      assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.err()).contains("an open transaction uses the table");
    }
    query("DELETE FROM shipment");
    String closed = url.replace(":" + server.port(), ":" + Ports.free(1).getFirst());
    CommandLineRun down = runs.command("fence unprotect shipment --url " + closed);
    assertThat(down.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(down.err()).doesNotContain(PASSWORD);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fence protect shipment --url URL                                 | no writer is permitted
          fence protect shipment --election job                            | --url is missing
          fence protect nothing --election job --url URL                   | is not a table
          fence protect a;b.c.d.e --election job --url URL                 | cannot protect
          fence protect shipment --election other --scope job --url URL    | belongs to the election
          fence protect shipment --election a --election b --scope c --print | do not pair up
          fence protect shipment --election job --operations select --print | --operations
          fence protect shipment --election job --schema nowhere --url URL | --schema nowhere --scope job --election job
          fence protect shipment --election job --url jdbc:h2:mem:x        | only PostgreSQL
          fence unprotect shipment --print --url jdbc:sqlite::memory:      | only PostgreSQL
          schema jdbc:oracle: --fence                                      | requires a SQL database
          doctor --fence jdbc:h2:mem:x                                     | only PostgreSQL
          run job --pgoptions -- true                                      | add --fence
          """)
  void rejectsBadInput(String words, String cause) throws Exception {
    CommandLineRun run = runs.command(words.replace("URL", url));
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(cause).doesNotContain(PASSWORD, "\tat ");
    query("DELETE FROM shipment");
  }
}
