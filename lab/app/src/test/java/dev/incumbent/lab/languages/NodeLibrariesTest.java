package dev.incumbent.lab.languages;

import static dev.incumbent.lab.languages.ClientPrograms.run;
import static dev.incumbent.lab.languages.ManualShell.block;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The npm package with Node's ORMs and NestJS, in strict TypeScript. Each library writes the amount
 * 1 as the leader, 2 with a stale grant, 3 in a transactional job, 4 in a transaction that a claim
 * terminates, and 5 as the successor that made this claim.
 */
@Tag("languages")
class NodeLibrariesTest {
  private static final String PAGE = "docs/guides/other-languages.md";
  private static final String REFUSAL =
      "On MySQL and MariaDB, DDL or a deadlock would end the fence without notice";

  @TempDir static Path project;
  @TempDir Path directory;

  @BeforeAll
  static void compile() throws Exception {
    ClientPackage.NODE.install(project);
    // The programs find the libraries here, and the installed package one directory further up.
    Path app = ClientPrograms.copy(ClientPrograms.APPS.resolve("node"), project.resolve("app"));
    Files.createSymbolicLink(
        app.resolve("node_modules"), ClientPackage.modules(ServerProgram.PRISMA));
    Files.writeString(app.resolve("package.json"), "{\"type\": \"module\"}");
    Files.writeString(app.resolve("invoices.ts"), block(PAGE, "NestJS", "ts"));
    Files.writeString(
        app.resolve("mysql.prisma"),
        Files.readString(app.resolve("schema.prisma"))
            .replace("postgresql", "mysql")
            .replace("prisma\"", "prisma-mysql\""));
    for (String schema : List.of("schema.prisma", "mysql.prisma")) {
      // The client needs no engine. These keep Prisma from downloading one, and from calling home.
      run(
          app,
          "env",
          "PRISMA_SCHEMA_ENGINE_BINARY=/bin/false",
          "CHECKPOINT_DISABLE=1",
          ServerProgram.PRISMA.path().toString(),
          "generate",
          "--schema=" + schema);
    }
    ClientPackage.typeScript(
        app,
        "--skipLibCheck --types node --module nodenext --experimentalDecorators"
            + " --emitDecoratorMetadata main.ts nest.ts postgres3.ts");
  }

  @Test
  void librariesFenceCompleteAndKeepTheirErrorsOnPostgres() throws Exception {
    List<String> libraries =
        List.of(
            "drizzle",
            "drizzlepostgresjs",
            "knex",
            "kysely",
            "mikroorm",
            "pg",
            "pgpool",
            "postgresjs",
            "prisma",
            "sequelize",
            "typeorm");
    PostgresServer postgres = PostgresServer.begin();
    try {
      String url = "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres";
      List<String> output = runLibraries("app/main.js", postgres.url(), url);

      assertThat(output)
          .containsAll(libraries.stream().map(it -> it + " stale: IN002").toList())
          .containsAll(libraries.stream().map(it -> it + " terminated: 0 accepted").toList())
          .noneMatch(it -> it.contains("postgres.js 3"))
          .contains(
              "drizzle outside: This Drizzle object is not a transaction",
              "knex outside: This Knex object is not a transaction",
              "kysely outside: This Kysely object is not a transaction",
              "postgresjs outside: This postgres.js object is not a transaction",
              "prisma outside: This Prisma object is not a transaction",
              "mikroorm outside: Incumbent cannot execute SQL through this PostgreSqlEntityManager",
              "sequelize outside: 25P01",
              "typeorm outside: 25P01");
      assertThat(ledger(postgres.url()))
          .isEqualTo(libraries.stream().flatMap(it -> Stream.of(it + 1, it + 3, it + 5)).toList());
      String failures =
          "SELECT DISTINCT ON (job) job || ' ' || detail FROM incumbent_job"
              + " WHERE state = 'failed' ORDER BY job, run";
      assertThat(sql(postgres.url(), failures))
          .hasSameSizeAs(libraries)
          .allSatisfy(it ->
              assertThat(it)
                  .contains("violates check constraint \"positive\"")
                  .doesNotContain("params:", "Failing row"));
    } finally {
      postgres.stop();
    }
  }

  @Test
  void postgresJs3IsRejectedAndCommitsNothing() throws Exception {
    PostgresServer postgres = PostgresServer.begin();
    try {
      String url = "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres";
      List<String> output = runLibraries("app/postgres3.js", postgres.url(), url);

      for (String library : List.of("postgresjs", "drizzlepostgresjs")) {
        assertThat(output)
            .filteredOn(it -> it.startsWith(library + " rejected: "))
            .singleElement()
            .asString()
            .contains("postgres.js 3", "Version 4 is required");
      }
      assertThat(ledger(postgres.url())).isEmpty();
    } finally {
      postgres.stop();
    }
  }

  /** Not MariaDB, which can prepare every statement. */
  @Test
  void librariesFenceOnMysql() throws Exception {
    List<String> libraries =
        List.of("drizzle", "knex", "kysely", "mikroorm", "prisma", "sequelize", "typeorm");
    MysqlServer mysql = MysqlServer.realMysql();
    try {
      String url =
          "mysql://%s:%s@127.0.0.1:%d/elections"
              .formatted(MysqlServer.USER, MysqlServer.PASSWORD, mysql.port());

      assertThat(runLibraries("app/main.js", mysql.url(), url))
          .containsAll(libraries.stream().map(it -> it + " stale: 1231").toList())
          .containsAll(libraries.stream().map(it -> it + " terminated: 0 accepted").toList())
          .contains("sequelize outside: 1305", "prepared: 1295", "refused: " + REFUSAL);
      assertThat(ledger(mysql.url()))
          .isEqualTo(libraries.stream().flatMap(it -> Stream.of(it + 1, it + 5)).toList());
    } finally {
      mysql.stop();
    }
  }

  @Test
  void nestRecipeFinishesItsRunAfterSigterm() throws Exception {
    ManualShell shell = new ManualShell(directory);
    try {
      shell.setUp(block("docs/guides/other-languages.md", "Install", "sh"));
      shell.sql(
          """
          INSERT INTO shipment VALUES ('shipped');
          CREATE TABLE gate ();
          CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.1); END LOOP;
            RETURN NEW;
          END $$;
          CREATE TRIGGER hold BEFORE UPDATE ON shipment FOR EACH ROW EXECUTE FUNCTION hold()
          """);
      ChildProcess app = shell.start(ServerProgram.NODE.path() + " " + project + "/app/nest.js");
      shell.await("the job", () -> shell.incumbent("jobs run invoice --wait 0s").exitCode() == 0);
      String held = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
      shell.await("the run", () -> !shell.sql(held).isEmpty());

      app.signal("TERM");
      shell.sql("INSERT INTO gate DEFAULT VALUES");
      shell.await("the exit", () -> !app.isAlive());

      assertThat(shell.sql("SELECT state FROM shipment")).containsExactly("invoiced");
      assertThat(shell.sql("SELECT state FROM incumbent_job WHERE run = 1"))
          .containsExactly("succeeded");
    } finally {
      shell.stop();
    }
  }

  private List<String> runLibraries(String program, String jdbcUrl, String url) throws Exception {
    sql(
        jdbcUrl,
        "CREATE TABLE ledger (name varchar(20), amount int,"
            + " CONSTRAINT positive CHECK (amount > 0))");
    String coordinator = "jdbc:sqlite:" + directory.resolve("elections.db");
    CommandLineRun created =
        CommandLineRun.at(
            coordinator,
            "fence",
            "create",
            "--url=" + jdbcUrl,
            "--scope=db",
            "--election=db",
            "--timeout=60s");
    assertThat(created.exitCode()).as(created.err()).isZero();
    try (ChildProcesses children = new ChildProcesses(directory)) {
      AgentProcess agent =
          AgentProcess.start(
              children,
              Ports.free(),
              "--coordinator=" + coordinator,
              "--fence=db=" + jdbcUrl,
              "--ttl=60s");
      String node = ServerProgram.NODE.path().toString();
      return run(project, "env", "INCUMBENT_AGENT=" + agent.url(), node, program, url, "db")
          .lines()
          .filter(it -> it.startsWith("> "))
          .map(it -> it.substring(2))
          .toList();
    }
  }

  private static List<String> ledger(String url) throws SQLException {
    return sql(url, "SELECT CONCAT(name, amount) FROM ledger ORDER BY name, amount");
  }

  private static List<String> sql(String url, String statement) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement sql = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      boolean hasRows = sql.execute(statement);
      while (hasRows && sql.getResultSet().next()) {
        values.add(sql.getResultSet().getString(1));
      }
      return values;
    }
  }
}
