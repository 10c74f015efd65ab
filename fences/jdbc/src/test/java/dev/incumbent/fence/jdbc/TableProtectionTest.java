package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.TableProtection.NO_GRANT;
import static dev.incumbent.fence.jdbc.TableProtection.STALE_GRANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.TableProtection.Operation;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Installing, listing and removing the protection of a table (S-14). */
@Tag("postgresql")
final class TableProtectionTest {
  private static final TableProtection SHIPMENT = TableProtection.of("shipment").election("ship");
  private static final TableProtection EVENT = TableProtection.of("event").election("ship");
  private static final String INSERT = "INSERT INTO shipment VALUES (1)";
  private static final String AWKWARD = "it's $incumbent$ ${x} \\000 /* -- ; %s {fence} ? é";

  private ProtectedSchema db;

  @BeforeEach
  void createTables() throws Exception {
    db = ProtectedSchema.create();
    db.run(
        "CREATE TABLE shipment (id int)",
        "CREATE TABLE event (id int) PARTITION BY RANGE (id)",
        "CREATE TABLE low PARTITION OF event FOR VALUES FROM (0) TO (10)",
        "CREATE TABLE high PARTITION OF event FOR VALUES FROM (10) TO (20) PARTITION BY LIST (id)",
        "CREATE TABLE ten PARTITION OF high FOR VALUES IN (10)");
    db.claim("ship", 2);
  }

  @Test
  void protectingAgainTakesNoLockAndUnprotectingAgainDoesNothing() throws Exception {
    db.run(SHIPMENT.sql(), EVENT.sql());
    try (Connection busy = db.connect()) {
      UnnamedStatements.execute(busy, "BEGIN; LOCK shipment, event");
      db.run("SET lock_timeout = '1s'", SHIPMENT.sql(), EVENT.sql());
    }
    assertThat(db.attempt(INSERT)).isEqualTo(NO_GRANT);
    db.run(SHIPMENT.unprotectSql(), SHIPMENT.unprotectSql(), EVENT.unprotectSql());
    db.run(INSERT, "INSERT INTO ten VALUES (10)", "TRUNCATE event");
    try (Connection connection = db.connect()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), "ship")).isEmpty();
    }
  }

  @Test
  void coversPartitionsAndReportsTheTruncateOfALaterOne() throws Exception {
    db.run(TableProtection.of("low").election("earlier").sql(), EVENT.sql());
    assertThat(db.find("event").uncovered()).isEmpty();
    db.run("CREATE TABLE later PARTITION OF event FOR VALUES FROM (20) TO (30)");
    db.run(
        db.as(2), "INSERT INTO event VALUES (1), (2), (10), (20)", "DELETE FROM low WHERE id = 2");
    db.run(db.as(2), "UPDATE event SET id = 21 WHERE id = 1");
    assertThat(db.column("TABLE event ORDER BY id")).containsExactly("10", "20", "21");
    for (String write :
        List.of(
            "INSERT INTO event VALUES (1)",
            "INSERT INTO low VALUES (1)",
            "DELETE FROM ten",
            "TRUNCATE ten",
            "TRUNCATE high",
            "INSERT INTO later VALUES (22)",
            "UPDATE later SET id = 22",
            "DELETE FROM later")) {
      assertThat(db.attempt(write)).as(write).isEqualTo(NO_GRANT);
    }
    assertThat(db.find("event").uncovered()).containsExactly(db.name() + ".later");
    assertThat(db.attempt("TRUNCATE later")).isEmpty();
    db.run(EVENT.sql());
    assertThat(db.attempt("TRUNCATE later")).isEqualTo(NO_GRANT);
    try (Connection connection = db.connect()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), "ship"))
          .containsExactly(
              new ProtectedTable(
                  db.name() + ".event",
                  List.of("ship"),
                  List.of(Operation.values()),
                  List.of(),
                  List.of(),
                  true,
                  false));
    }
    assertThat(db.attempt(TableProtection.of("low").unprotectSql())).contains("Name that table");
  }

  @Test
  void coversAWriteThroughAnUnprotectedParent() throws Exception {
    db.run(TableProtection.of("low").election("ship").sql());
    assertThat(db.attempt("INSERT INTO event VALUES (1)")).isEqualTo(NO_GRANT);
    assertThat(db.attempt("TRUNCATE event")).isEqualTo(NO_GRANT);
    assertThat(db.attempt("INSERT INTO event VALUES (10)")).isEmpty();

    db.run(SHIPMENT.sql(), "ALTER TABLE event ATTACH PARTITION shipment DEFAULT");
    assertThat(db.find("shipment").uncovered()).containsExactly(db.name() + ".shipment");
    db.run(SHIPMENT.sql());
    assertThat(db.attempt("INSERT INTO event VALUES (99)")).isEqualTo(NO_GRANT);
  }

  @Test
  void unprotectingAnUnprotectedParentLeavesItsPartitionProtected() throws Exception {
    db.run(TableProtection.of("low").election("ship").sql(), EVENT.unprotectSql());
    assertThat(db.attempt("INSERT INTO low VALUES (1)")).isEqualTo(NO_GRANT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DROP TABLE incumbent_fence",
        "ALTER SCHEMA %1$s RENAME TO %1$s_new; SET search_path = %1$s_new",
        "CREATE ROLE %1$s; GRANT USAGE ON SCHEMA %1$s TO %1$s;"
            + " GRANT SELECT ON incumbent_fence TO %1$s;"
            + " ALTER FUNCTION incumbent_protect OWNER TO %1$s"
      })
  void reportsAFenceThatTheTriggerCannotReachAndStillAllowsARepair(String change) throws Exception {
    db.run(SHIPMENT.sql());
    assertThat(db.find("shipment").reachesFence()).isTrue();
    try (Connection connection = db.connect()) {
      UnnamedStatements.execute(connection, change.formatted(db.name()) + ";" + db.as(2));
      assertThatThrownBy(() -> UnnamedStatements.execute(connection, INSERT))
          .hasMessageContaining("incumbent_fence");
      assertThat(ProtectedTable.find(connection, "shipment").orElseThrow().reachesFence())
          .isFalse();
      UnnamedStatements.execute(connection, "SET incumbent.bypass = on; " + INSERT);
    }
  }

  @Test
  void protectsATableWhoseNameOnlyResemblesIncumbentsOwn() throws Exception {
    db.run("CREATE TABLE incumbent_staff (id int)");
    db.run(TableProtection.of("incumbent_staff").election("ship").sql());
    assertThat(db.attempt("DELETE FROM incumbent_staff")).isEqualTo(NO_GRANT);
  }

  @Test
  void coversChildTablesAndReportsALaterOne() throws Exception {
    TableProtection inserts = SHIPMENT.operations(Operation.INSERT);
    db.run("CREATE TABLE early () INHERITS (shipment)", inserts.sql());
    db.run("CREATE TABLE late () INHERITS (shipment)");
    assertThat(db.attempt("INSERT INTO early VALUES (1)")).isEqualTo(NO_GRANT);
    assertThat(db.find("shipment").uncovered()).containsExactly(db.name() + ".late");
  }

  @Test
  void aLaterPartitionIsFullyCoveredIfTruncateIsOpen() throws Exception {
    db.run(EVENT.operations(Operation.TRUNCATE).sql(), "INSERT INTO low VALUES (1)");
    assertThat(db.find("event").uncovered()).isEmpty();
    db.run(EVENT.operations(Operation.UPDATE).sql(), "TRUNCATE low");
    db.run("CREATE TABLE later PARTITION OF event DEFAULT");
    assertThat(db.find("event").uncovered()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DISABLE TRIGGER USER",
        "DISABLE TRIGGER incumbent_protect_row",
        "ENABLE REPLICA TRIGGER incumbent_protect"
      })
  void reportsAndRepairsADisabledTrigger(String change) throws Exception {
    db.run(EVENT.sql(), "ALTER TABLE ten " + change);
    assertThat(db.find("event").disabled()).containsExactly(db.name() + ".ten");
    db.run(EVENT.sql());
    assertThat(db.find("event").disabled()).isEmpty();
    assertThat(db.attempt("INSERT INTO ten VALUES (10)")).isEqualTo(NO_GRANT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void namesStayText(String conformingStrings) throws Exception {
    String table = '"' + AWKWARD + '"';
    db.run("CREATE TABLE " + table + " (id int)");
    db.run(
        "SET standard_conforming_strings = " + conformingStrings,
        TableProtection.of(table).election(AWKWARD).sql());
    assertProtectedForAwkwardElection(table);
  }

  private void assertProtectedForAwkwardElection(String table) throws Exception {
    assertThat(db.find(table).scopes()).containsExactly(AWKWARD);
    db.claim(AWKWARD, 3);
    assertThat(db.attempt(db.as(2), "DELETE FROM " + table)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(db.as(3), "DELETE FROM " + table)).isEmpty();
  }

  @Test
  void runsAsAFlywayMigration(@TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve("V2__protect.sql"),
        TableProtection.of("shipment").election(AWKWARD).sql() + "CREATE TABLE next (id int);");
    Flyway.configure()
        .dataSource(db.dataSource())
        .baselineOnMigrate(true)
        .locations("filesystem:" + directory)
        .load()
        .migrate();
    db.run("TABLE next");
    assertProtectedForAwkwardElection("shipment");
  }

  @Test
  @ResourceLock("Liquibase keeps its state in static fields")
  void runsAsALiquibaseChangeset(@TempDir Path directory) throws Exception {
    // Otherwise Liquibase reports its use to its vendor.
    System.setProperty("liquibase.analytics.enabled", "false");
    Files.writeString(
        directory.resolve("log.sql"),
        "--liquibase formatted sql\n--changeset shop:protect splitStatements:false\n"
            + TableProtection.of("shipment").election(AWKWARD).sql());
    try (Liquibase tool =
        new Liquibase(
            "log.sql",
            new DirectoryResourceAccessor(directory),
            new JdbcConnection(db.connect()))) {
      tool.update();
    }
    assertProtectedForAwkwardElection("shipment");
  }

  @Test
  void survivesADumpAndRestore(@TempDir Path directory) throws Exception {
    db.run(INSERT, "INSERT INTO event VALUES (10)", SHIPMENT.sql(), EVENT.sql());
    ProtectedTable before = db.find("event");
    String dump = directory.resolve("dump").toString();
    client("pg_dump", "--format=custom", "--schema=" + db.name(), "--file=" + dump);
    db.run("DROP SCHEMA " + db.name() + " CASCADE");
    client("pg_restore", "--exit-on-error", dump);
    assertThat(db.column("TABLE shipment UNION ALL TABLE event")).containsExactly("1", "10");
    assertThat(db.find("event")).isEqualTo(before);
    assertThat(db.attempt(db.as(1), INSERT)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(db.as(2), INSERT)).isEmpty();
  }

  private static void client(String program, String... arguments) throws Exception {
    List<String> line = new ArrayList<>();
    line.add(ServerProgram.INITDB.path().resolveSibling(program).toString());
    line.add("--dbname=postgresql://postgres@127.0.0.1:" + PostgresDatabase.require().port());
    line.addAll(List.of(arguments));
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    List<String> output = process.inputReader().lines().toList();
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  @Test
  void theGrantDoesNotReachAnotherClientOfAPooler() throws Exception {
    db.run(SHIPMENT.sql());
    String insert = "INSERT INTO " + db.name() + ".shipment VALUES (1)";
    try (PgBouncer pooler = PgBouncer.before(PostgresDatabase.require().port())) {
      FencedDataSource fenced =
          FencedDataSource.builder(PostgresDatabase.behind(pooler, "")).schema(db.name()).build();
      db.lead("ship", 2, () -> ProtectedSchema.run(fenced, insert));
      ProtectedSchema.run(fenced, "BEGIN", db.as(2).replace("SET", "SET LOCAL"), insert, "COMMIT");
      assertThatThrownBy(() -> ProtectedSchema.run(fenced, insert))
          .hasMessageContaining("has no grant");
    }
    assertThat(db.column("TABLE shipment")).hasSize(2);
  }

  @Test
  void usesTheFenceOfAnotherSchemaAndRestoresTheSearchPath() throws Exception {
    ProtectedSchema other = ProtectedSchema.create();
    other.claim("ship", 3);
    db.run(
        "CREATE FUNCTION format(text, regclass) RETURNS text LANGUAGE sql AS $$ SELECT 'bad' $$",
        "BEGIN",
        SHIPMENT.fenceSchema(other.name()).sql(),
        "TABLE shipment",
        "COMMIT");
    assertThat(db.attempt(db.as(2), INSERT)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(db.as(3), INSERT)).isEmpty();
    try (Connection connection = db.connect()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), "ship")).isEmpty();
      assertThat(ProtectedTable.list(connection, Optional.of(other.name()), "ship")).hasSize(1);
    }
  }

  @Test
  void anOwnerNeedsPrivilegesOnTheFenceOnlyForTheFirstTable() throws Exception {
    String role = db.name();
    db.run(
        "CREATE ROLE " + role,
        "GRANT ALL ON SCHEMA " + role + " TO " + role,
        "ALTER TABLE shipment OWNER TO " + role);
    assertThat(db.attempt("SET ROLE " + role, SHIPMENT.sql()))
        .contains("permission denied for table incumbent_fence");
    db.run(INSERT, EVENT.sql(), "SET ROLE " + role, SHIPMENT.sql(), db.as(2), INSERT);
    assertThat(db.attempt(INSERT)).isEqualTo(NO_GRANT);
  }

  @Test
  void rejectsWhatItCannotProtect() throws Exception {
    db.run("CREATE VIEW recent AS TABLE shipment");
    assertThat(db.attempt(TableProtection.of("recent").election("e").sql()))
        .contains("not a table");
    assertThat(db.attempt(TableProtection.of("nothing").unprotectSql())).contains("not a table");
    assertThat(db.attempt(TableProtection.of("incumbent_fence").election("e").sql()))
        .contains("own tables");
    assertThat(db.attempt(SHIPMENT.fenceSchema("nowhere").sql()))
        .contains("Create the fence first");
    assertThatThrownBy(TableProtection.of("t")::sql).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> SHIPMENT.election("a/shard/")).hasMessageContaining("Name the group");
    assertThatThrownBy(() -> SHIPMENT.fenceSchema("a\"b")).hasMessageContaining("not valid");
  }
}
