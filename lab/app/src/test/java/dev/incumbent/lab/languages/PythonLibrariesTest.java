package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The Python client with SQLAlchemy, Django and the drivers, in Debian's and in recent versions.
 */
@Tag("languages")
class PythonLibrariesTest {
  private static PostgresServer postgres;
  private static MysqlServer mariadb;
  private static MysqlServer mysql;
  private static ChildProcesses children;
  private static AgentProcess agent;

  @TempDir Path project;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    children = new ChildProcesses(directory);
    postgres = PostgresServer.begin();
    mariadb = MysqlServer.mariadb();
    mysql = MysqlServer.realMysql();
    for (String url : List.of(postgres.url(), mariadb.url(), mysql.url())) {
      String command = "fence create --scope=e --election=e --timeout=60s --url=" + url;
      CommandLineRun created = CommandLineRun.at(postgres.url(), command.split(" "));
      assertThat(created.exitCode()).as(created.err()).isZero();
    }
    agent =
        AgentProcess.start(
            children,
            Ports.free(),
            "--coordinator=" + postgres.url(),
            "--fence=postgres=" + postgres.url(),
            "--fence=mariadb=" + mariadb.url() + "#name=mariadb",
            "--fence=mysql=" + mysql.url() + "#name=mysql",
            "--ttl=60s");
  }

  @AfterAll
  static void stop() throws Exception {
    children.close();
    postgres.stop();
    mariadb.stop();
    mysql.stop();
  }

  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NEWEST_PYTHON"})
  void fencesThroughEachDataLayer(ServerProgram python) throws Exception {
    assertThat(unittest(python, "data_layers")).contains("Ran 10 tests");
  }

  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NEWEST_PYTHON"})
  void a7_transactionCommitsOnlyWhatItHasFenced(ServerProgram python) throws Exception {
    assertThat(unittest(python, "transactions")).contains("Ran 25 tests");
  }

  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NEWEST_PYTHON"})
  void replacesDjangosStaleConnections(ServerProgram python) throws Exception {
    assertThat(unittest(python, "django_connections")).contains("Ran 7 tests");
  }

  private String unittest(ServerProgram python, String module) throws Exception {
    ClientPrograms.copy(ClientPrograms.APPS.resolve("python"), project);
    return ClientPrograms.run(
        project,
        "env",
        "PYTHONPATH=" + ClientPrograms.CLIENTS.resolve("python/src"),
        "INCUMBENT_AGENT=" + agent.url(),
        "PGHOST=127.0.0.1",
        "PGPORT=" + postgres.port(),
        "PGUSER=postgres",
        "MYSQL_PORT=" + mysql.port(),
        "MARIADB_PORT=" + mariadb.port(),
        "MYSQL_USER=" + MysqlServer.USER,
        "MYSQL_PASSWORD=" + MysqlServer.PASSWORD,
        python.path().toString(),
        "-B",
        "-m",
        "unittest",
        module);
  }
}
