package dev.incumbent.lab.languages;

import static dev.incumbent.lab.languages.ClientPrograms.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each installed package satisfies its users' tools, and fences with their database drivers. */
@Tag("languages")
class ClientPackageTest {
  private static final Path PROGRAMS = ClientPrograms.APPS.resolve("installed");
  private static final String LOGIN = MysqlServer.USER + ":" + MysqlServer.PASSWORD;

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
      CommandLineRun created =
          CommandLineRun.at(
              postgres.url(),
              "fence",
              "create",
              "--url=" + url,
              "--scope=e",
              "--election=e",
              "--timeout=60s");
      assertThat(created.exitCode()).as(created.err()).isZero();
    }
    agent =
        AgentProcess.start(
            children,
            Ports.free(),
            "--coordinator=" + postgres.url(),
            "--fence=postgres=" + postgres.url(),
            "--fence=mysql=" + mariadb.url() + "#name=mysql",
            "--fence=real-mysql=" + mysql.url() + "#name=real-mysql",
            "--ttl=60s");
  }

  @AfterAll
  static void stop() throws Exception {
    children.close();
    postgres.stop();
    mariadb.stop();
    mysql.stop();
  }

  @Test
  void wheelIsTypedAndFences() throws Exception {
    assertThat(fence(ClientPackage.PYTHON))
        .containsExactly(
            "psycopg 25P01 ok IN002 25P02",
            "psycopg2 25P01 ok IN002 25P02",
            "asyncpg 25P01 ok IN002 25P02",
            "pymysql 1305 ok 1231 1792");

    Files.copy(PROGRAMS.resolve("typed.py"), project.resolve("typed.py"));
    run(
        project,
        ServerProgram.MYPY.path().toString(),
        "--strict",
        "--python-executable=.venv/bin/python3",
        "typed.py");
  }

  @Test
  void npmPackageSatisfiesStrictTypeScriptAndJestAndFences() throws Exception {
    assertThat(fence(ClientPackage.NODE))
        .containsExactly("postgres 25P01 ok IN002 25P02", "mysql 1305 ok 1231 1792");

    for (String name : List.of("typed.test.ts", "typed.mts")) {
      Files.copy(PROGRAMS.resolve("typed.test.ts"), project.resolve(name));
    }
    // Unlike nodenext, node16 rejects a `require` whose declarations are those of an ES module.
    ClientPackage.typeScript(
        project,
        "--exactOptionalPropertyTypes --types node --module node16 typed.test.ts typed.mts");
    assertThat(
            run(
                project,
                "env",
                "INCUMBENT_AGENT=" + agent.url(),
                ServerProgram.JEST.path().toString(),
                "--no-cache",
                "--cacheDirectory=cache",
                "typed.test.js"))
        .contains("2 passed");
  }

  @Test
  void goModuleFences() throws Exception {
    assertThat(fence(ClientPackage.GO))
        .containsExactly("postgres 25P01 ok IN002 25P02", "mysql 1305 ok 1231 1792");
  }

  @Test
  void goCommitsNothingAfterAClaimTerminatesTheSession() throws Exception {
    assertThat(runWithEachFence(ClientPackage.GO, "terminated", goSources()))
        .allSatisfy(
            (_, it) -> assertThat(it).contains("accepted: 0, stale rows: 0, successor's rows: 1"));
  }

  @Test
  void a7_goTransactionCommitsOnlyWhatItHasFenced() throws Exception {
    assertThat(runWithEachFence(ClientPackage.GO, "transaction", goSources()))
        .allSatisfy((_, it) -> assertThat(it).contains("*sql.DB: ok", "*sql.Conn: ok"));
  }

  @Test
  void a7_nodeTransactionCommitsOnlyWhatItHasFenced() throws Exception {
    Map<String, String> urls =
        Map.of(
            "postgres", "postgres://postgres@127.0.0.1:%d/postgres".formatted(postgres.port()),
            "mysql", "mysql://%s@127.0.0.1:%d/elections".formatted(LOGIN, mariadb.port()),
            "real-mysql", "mysql://%s@127.0.0.1:%d/elections".formatted(LOGIN, mysql.port()));

    assertThat(runWithEachFence(ClientPackage.NODE, "transaction", urls))
        .allSatisfy((_, it) -> assertThat(it).contains("connection: ok", "pool: ok"));
  }

  private static Map<String, String> goSources() {
    return Map.of(
        "postgres", "host=127.0.0.1 sslmode=disable user=postgres port=" + postgres.port(),
        "mysql", "%s@tcp(127.0.0.1:%s)/elections".formatted(LOGIN, mariadb.port()),
        "real-mysql", "%s@tcp(127.0.0.1:%s)/elections".formatted(LOGIN, mysql.port()));
  }

  /** Passes each fence's name and database to the program, and returns its output by that name. */
  private Map<String, String> runWithEachFence(
      ClientPackage library, String program, Map<String, String> databases) throws Exception {
    library.install(project);
    String source = Files.readString(PROGRAMS.resolve(program + "." + library.extension));
    List<String> compiled = library.compile(project, source);
    Map<String, String> outputs = new HashMap<>();
    for (Map.Entry<String, String> database : databases.entrySet()) {
      List<String> command = new ArrayList<>(List.of("env", "INCUMBENT_AGENT=" + agent.url()));
      command.addAll(compiled);
      command.addAll(List.of(database.getKey(), database.getValue()));
      outputs.put(database.getKey(), run(project, command.toArray(String[]::new)));
    }
    return outputs;
  }

  /**
   * Returns each driver's results in autocommit mode, in a transaction, and after the fence's row
   * has changed, and then that of a write that ignores the rejection. The lease stays valid, so
   * only the database can reject that.
   */
  private List<String> fence(ClientPackage library) throws Exception {
    library.install(project);
    Path installed =
        switch (library) {
          case PYTHON -> project.resolve(".venv/lib");
          case NODE -> project.resolve("node_modules/incumbent");
          case GO -> project.resolve("library");
        };
    try (Stream<Path> files = Files.walk(installed)) {
      assertThat(files.filter(it -> it.endsWith("LICENSE")).findAny().orElseThrow())
          .hasSameTextualContentAs(ClientPrograms.CLIENTS.resolveSibling("LICENSE"));
    }
    List<String> command = new ArrayList<>(List.of("env", "INCUMBENT_AGENT=" + agent.url()));
    command.addAll(List.of("PGHOST=127.0.0.1", "PGPORT=" + postgres.port(), "PGUSER=postgres"));
    command.addAll(
        library.compile(project, Files.readString(PROGRAMS.resolve("fence." + library.extension))));
    command.addAll(List.of(MysqlServer.USER, MysqlServer.PASSWORD, String.valueOf(mariadb.port())));
    return run(project, command.toArray(String[]::new))
        .lines()
        .filter(it -> !it.contains("incumbent: "))
        .toList();
  }
}
