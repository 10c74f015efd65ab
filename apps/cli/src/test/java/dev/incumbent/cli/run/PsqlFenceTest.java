package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

/** {@code run --fence} on PostgreSQL, with the {@code psql} script exactly as the guide has it. */
@Tag("postgresql")
@Timeout(240)
@ExtendWith(ClassArchive.class)
@EnabledOnOs(OS.LINUX)
final class PsqlFenceTest {
  private static final Path GUIDE = Path.of("../../docs/guides/commands.md");
  private static final String PASSWORD = "not-for-the-script";
  private static final String SHIPPED = "SELECT count(*) FROM orders WHERE state = 'shipped'";
  private static final String WAITING =
      "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND ";

  private static PostgresServer server;

  @TempDir Path directory;
  private FencedRuns runs;

  @BeforeAll
  static void startServer(@TempDir Path shared) throws Exception {
    Path rules =
        Files.writeString(
            shared.resolve("pg_hba.conf"),
            "host all claimer 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n");
    server = PostgresServer.begin(List.of("hba_file=" + rules));
    execute("CREATE ROLE claimer LOGIN PASSWORD '" + PASSWORD + "'");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void createTables() throws SQLException {
    runs = new FencedRuns(directory);
    execute("DROP TABLE IF EXISTS orders, incumbent_fence");
    execute("CREATE TABLE orders AS SELECT 'packed' AS state");
    runs.succeed("fence create --election job --scope job --url " + url("postgres"));
    execute("GRANT SELECT, UPDATE ON incumbent_fence TO claimer");
  }

  @AfterEach
  void end() {
    runs.close();
  }

  private static String url(String user) {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=%s&password=%s"
        .formatted(server.port(), user, PASSWORD);
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url("postgres"));
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static long count(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url("postgres"));
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  @Test
  void aStandbyReportsThatItCannotClaimAndKeepsWaiting() throws Exception {
    execute("REVOKE UPDATE ON incumbent_fence FROM claimer");
    Path end = directory.resolve("end");
    String script = "echo STARTED; until [ -e %s ]; do sleep 0.1; done".formatted(end);
    runs.start("--fence " + url("postgres"), script).awaitSaid("STARTED");
    RunProcess standby = runs.start("--fence " + url("claimer"), script);
    standby.awaitSaid("permission denied");

    // A server's or a driver's message can repeat a part of the URL.
    execute(
        """
        CREATE FUNCTION leak() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'leaked %s'; END $$;
        CREATE TRIGGER leak BEFORE UPDATE ON incumbent_fence EXECUTE FUNCTION leak();
        GRANT UPDATE ON incumbent_fence TO claimer
        """
            .formatted(PASSWORD));
    standby.awaitSaid("leaked");
    assertThat(standby.text()).doesNotContain(PASSWORD, "STARTED");

    execute("DROP FUNCTION leak CASCADE");
    Files.createFile(end);
    standby.awaitSaid("STARTED");
  }

  private RunProcess psql(Map<String, String> leader) throws IOException {
    Matcher block = Pattern.compile("(?s)```sh\n(psql .*?)```").matcher(Files.readString(GUIDE));
    assertThat(block.find()).isTrue();
    Path said = Files.createTempFile(directory, "psql", "");
    ProcessBuilder script = new ProcessBuilder("sh", "-c", block.group(1));
    Map<String, String> environment = script.environment();
    environment.clear();
    environment.putAll(leader);
    environment.put("PATH", ServerProgram.INITDB.path().getParent() + ":/usr/bin:/bin");
    environment.put("PGHOST", "127.0.0.1");
    environment.put("PGPORT", Integer.toString(server.port()));
    environment.put("PGUSER", "postgres");
    return new RunProcess(
        script.redirectErrorStream(true).redirectOutput(said.toFile()).start(), said);
  }

  private void assertRejected(Map<String, String> leader) throws Exception {
    RunProcess script = psql(leader);
    assertThat(script.exitCode()).as(script.text()).isEqualTo(3);
    assertThat(script.text()).contains("stale token or missing fence");
    assertThat(count(SHIPPED)).isZero();
  }

  @Test
  void onlyTheCurrentLeaderWrites() throws Exception {
    Map<String, String> stale = runs.lead("--fence " + url("claimer"));
    Map<String, String> current = runs.lead("--fence " + url("claimer"));
    assertThat(current.toString()).doesNotContain(PASSWORD);
    assertRejected(stale);

    RunProcess script = psql(current);
    assertThat(script.exitCode()).as(script.text()).isZero();
    assertThat(script.text()).isEmpty();
    assertThat(count(SHIPPED)).isOne();

    execute("UPDATE orders SET state = 'packed'");
    execute("UPDATE incumbent_fence SET grant_id = repeat('0', 32)");
    assertRejected(current);
    execute("DELETE FROM incumbent_fence");
    assertRejected(current);
  }

  /** Starts the script, and returns when its UPDATE waits for {@code blocker}, after its check. */
  private RunProcess blockedScript(Connection blocker) throws Exception {
    Map<String, String> leader = runs.lead("--fence " + url("postgres"));
    blocker.setAutoCommit(false);
    try (Statement statement = blocker.createStatement()) {
      statement.execute("LOCK orders");
    }
    RunProcess script = psql(leader);
    Await.until(() -> count(WAITING + "application_name = 'psql'") == 1);
    return script;
  }

  @Test
  void aClaimEndsTheOpenTransaction() throws Exception {
    try (Connection blocker = DriverManager.getConnection(url("postgres"));
        RunProcess script = blockedScript(blocker)) {
      assertThat(runs.lead("--fence " + url("postgres"))).containsKey("INCUMBENT_TOKEN");
      blocker.rollback();
      assertThat(script.exitCode()).isNotZero();
      assertThat(script.text()).contains("terminating connection");
      assertThat(count(SHIPPED)).isZero();
    }
  }

  @Test
  void aClaimThatMayNotEndTheOpenTransactionWaitsForIt() throws Exception {
    try (Connection blocker = DriverManager.getConnection(url("postgres"));
        RunProcess script = blockedScript(blocker)) {
      RunProcess successor = runs.start("--timeout 2m --fence " + url("claimer"), "echo RAN");
      Await.until(() -> count(WAITING + "usename = 'claimer'") > 0);
      assertThat(successor.text()).doesNotContain("RAN");
      blocker.rollback();
      assertThat(script.exitCode()).as(script.text()).isZero();
      assertThat(successor.exitCode()).as(successor.text()).isZero();
      assertThat(successor.text()).contains("RAN");
      assertThat(count(SHIPPED)).isOne();
    }
  }

  @Test
  void reportsAWrongPasswordAMissingScopeAndAnUnreachableDatabase() throws IOException {
    CommandLineRun denied = runs.command("run job --fence " + url("claimer") + "-wrong -- true");
    assertThat(denied.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(denied.err())
        .contains("'job' was not run", "authentication failed", "its password")
        .doesNotContain(PASSWORD);

    CommandLineRun missing = runs.command("run job --fence " + url("claimer") + "#scope=x -- true");
    assertThat(missing.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(missing.err()).contains("fence 'x' does not exist").doesNotContain(PASSWORD);

    String closed = "jdbc:postgresql://127.0.0.1:" + Ports.free(1).getFirst() + "/postgres";
    CommandLineRun down = runs.command("run job --timeout 1s --fence " + closed + " -- true");
    assertThat(down.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(down.err()).contains("'job' was not run", "Check the store");
  }
}
