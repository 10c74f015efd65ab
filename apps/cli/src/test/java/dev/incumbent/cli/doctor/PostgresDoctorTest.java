package dev.incumbent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code doctor} and {@code status} name each ordinary trouble of a database. */
@Tag("postgresql")
@Timeout(180)
final class PostgresDoctorTest {
  private PostgresServer server;

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  private String as(String user) {
    return "postgres://" + user + ":secret@127.0.0.1:" + server.port() + "/postgres";
  }

  private String sql(String text) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      if (!statement.execute(text)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? rows.getString(1) : "";
      }
    }
  }

  private static void assertFails(CommandLineRun run, String line) {
    assertThat(run.out()).containsPattern(line);
    assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
  }

  @Test
  void warnsOfFsyncAndKeepsOneRecordHoweverOftenItRuns() throws Exception {
    for (int i = 0; i < 2; i++) {
      CommandLineRun run = CommandLineRun.at(as("postgres"), "doctor");
      assertThat(run.exitCode()).as(run.out()).isZero();
      assertThat(run.out()).containsPattern("WARN +durability +fsync = off.*\n +Remedy: .*Neon");
    }
    assertThat(sql("SELECT count(*) FROM incumbent_election")).isEqualTo("1");
    assertThat(CommandLineRun.at(server.url(), "list").out()).doesNotContain("doctor");
    assertThat(CommandLineRun.at(server.url(), "status").out())
        .contains("available")
        .doesNotContain("term", "quorum");
  }

  @Test
  void reportsARejectedLogin() {
    assertFails(
        CommandLineRun.at(as("nobody"), "doctor"),
        "ok +reachable.*\nFAIL +login .*nobody.*\n +Remedy: Check the names in the URI");
    CommandLineRun status = CommandLineRun.at(as("nobody"), "status");
    assertThat(status.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(status.out()).contains("\"nobody\"").doesNotContainIgnoringCase("quorum");
    assertThat(CommandLineRun.at(as("nobody"), "list", "--timeout", "5s").err())
        .contains("\"nobody\"")
        .doesNotContain("no node");
  }

  @Test
  void reportsAReadOnlyUser() throws Exception {
    CommandLineRun.setUpStore(server.url());
    sql("CREATE USER reader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader");
    assertFails(
        CommandLineRun.at(as("reader"), "doctor"), "ok +read .*\nFAIL +write .*permission denied");
  }

  @Test
  void reportsARoleThatIsReadOnlyByDefaultAndEndsItsJob() throws Exception {
    sql("CREATE USER reader; ALTER ROLE reader SET default_transaction_read_only = on");
    assertFails(
        CommandLineRun.at(as("reader"), "doctor"),
        "ok +reachable.*\nFAIL +login .*default_transaction_read_only");
    CommandLineRun job = CommandLineRun.at(as("reader"), "run", "x", "--every", "1d", "--", "true");
    assertThat(job.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(job.err()).contains("'x' was not run", "default_transaction_read_only");
  }

  @Test
  void namesAnOldSnapshotOfAnotherRole() throws Exception {
    sql("CREATE USER app; GRANT ALL ON SCHEMA public TO app");
    try (Connection dump = DriverManager.getConnection(server.url() + "&ApplicationName=dump")) {
      dump.createStatement().execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      assertThat(CommandLineRun.at(as("app"), "doctor").out()).doesNotContain("snapshot");
      sql(
          "DO $$ BEGIN FOR i IN 1..700 LOOP UPDATE incumbent_election SET token = token; COMMIT;"
              + " END LOOP; END $$");
      sql("ANALYZE incumbent_election");
      assertThat(CommandLineRun.at(as("app"), "doctor").out())
          .containsPattern("WARN +snapshot .*process \\d+ .*'dump'.* transactions old");
    }
  }

  @Test
  void reportsAStandby() throws Exception {
    PostgresServer standby = server.standby("reader");
    try {
      assertFails(CommandLineRun.at(standby.url(), "doctor"), "FAIL +reachable .*standby");
    } finally {
      standby.stop();
    }
  }

  @Test
  void reportsALinkThatIsTooSlowForTheTtl() throws Exception {
    try (TcpProxy link = new TcpProxy(server.port())) {
      link.delayBy(Duration.ofMillis(260));
      assertFails(
          CommandLineRun.at(server.url(link.port()), "doctor", "--ttl", "1s"),
          "(?s)ok +write .*FAIL +round-trip .*allows 250 ms");
    }
  }

  /** Without --wait, a job gives up after 20 s of rejected writes. */
  @Test
  @Tag("long")
  void runsAJobThatWaitsOutAReadOnlyServer() throws Exception {
    CommandLineRun.setUpStore(server.url());
    sql("ALTER SYSTEM SET default_transaction_read_only = on");
    sql("SELECT pg_reload_conf()");
    String[] run = {"run", "x", "--every", "1d", "--wait", "10m", "--", "true"};
    FutureTask<CommandLineRun> job = new FutureTask<>(() -> CommandLineRun.at(server.url(), run));
    new Thread(job).start();
    assertThatThrownBy(() -> job.get(35, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    sql("ALTER SYSTEM RESET default_transaction_read_only");
    sql("SELECT pg_reload_conf()");
    assertThat(job.get().exitCode()).as(job.get().err()).isZero();
  }
}
