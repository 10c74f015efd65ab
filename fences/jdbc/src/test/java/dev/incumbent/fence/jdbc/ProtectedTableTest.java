package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.TableProtection.NO_GRANT;
import static dev.incumbent.fence.jdbc.TableProtection.OTHER_SCOPE;
import static dev.incumbent.fence.jdbc.TableProtection.STALE_GRANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.TableProtection.Operation;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Who can write to a protected table (S-14). */
@Tag("postgresql")
final class ProtectedTableTest {
  private static final String INSERT = "INSERT INTO shipment VALUES (1, 'packed')";

  private ProtectedSchema db;

  @BeforeEach
  void protect() throws Exception {
    db = ProtectedSchema.create();
    db.run("CREATE TABLE shipment (id int PRIMARY KEY, state text)");
    db.run(TableProtection.of("shipment").election("ship").sql());
    db.claim("ship", 1);
    db.claim("ship", 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        INSERT,
        "UPDATE shipment SET state = 'shipped'",
        "DELETE FROM shipment",
        "TRUNCATE shipment",
        INSERT + " ON CONFLICT (id) DO UPDATE SET state = 'again'",
        "MERGE INTO shipment USING (VALUES (1)) AS new(id) ON shipment.id = new.id"
            + " WHEN NOT MATCHED THEN INSERT VALUES (new.id)",
        "WITH gone AS (DELETE FROM shipment RETURNING id) SELECT count(*) FROM gone",
        "DO $$ BEGIN " + INSERT + "; END $$",
        "INSERT INTO packed VALUES (1, 'packed')"
      })
  void onlyTheLatestClaimWrites(String write) throws Exception {
    db.run("CREATE VIEW packed AS SELECT * FROM shipment WHERE state = 'packed'");
    assertThat(db.attempt(write)).isEqualTo(NO_GRANT);
    assertThat(db.attempt(db.as(1), write)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(db.as(2), write)).isEmpty();
  }

  @Test
  void copyNeedsTheGrant() throws Exception {
    try (Connection connection = db.connect()) {
      var copy = connection.unwrap(PGConnection.class).getCopyAPI();
      String sql = "COPY shipment FROM STDIN";
      assertThatThrownBy(() -> copy.copyIn(sql, new StringReader("1\tx\n")))
          .hasMessageContaining("has no grant");
      UnnamedStatements.execute(connection, db.as(2));
      assertThat(copy.copyIn(sql, new StringReader("1\tx\n"))).isOne();
    }
  }

  @Test
  @Tag("ci")
  void anotherThreadOfTheLeaderIsRejectedWithTheUsualCause() throws Exception {
    FencedDataSource fenced = db.fenced(db.dataSource());
    FutureTask<Boolean> elsewhere = new FutureTask<>(() -> ProtectedSchema.run(fenced, INSERT));
    db.lead(
        "ship",
        2,
        () -> {
          new Thread(elsewhere).start();
          assertThatThrownBy(elsewhere::get)
              .hasMessageContainingAll(
                  "INSERT on " + db.name() + ".shipment", "'ship'", "another thread")
              .hasMessageNotContaining(Scene.grant(2).toString());
          return ProtectedSchema.run(fenced, INSERT);
        });
    assertThat(db.column("SELECT id FROM shipment")).containsExactly("1");
    assertThatThrownBy(() -> db.lead("ship", 1, () -> ProtectedSchema.run(fenced, INSERT)))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void theTableMustPermitTheInnermostOfNestedLeaderships() throws Exception {
    FencedDataSource fenced = db.fenced(db.dataSource());
    fenced.fence().claim(ProtectedSchema.grant("ship", 2));
    fenced.fence().claim(ProtectedSchema.grant("job", 7));
    Callable<Boolean> write = () -> ProtectedSchema.run(fenced, "DELETE FROM shipment");
    Callable<?> shipping = () -> db.lead("ship", 2, write);

    db.lead("job", 7, shipping);
    db.lead("ship", 2, () -> db.lead("job", 7, shipping));
    assertThatThrownBy(() -> db.lead("ship", 2, () -> db.lead("job", 7, write)))
        .hasMessageContaining("scope is 'job'");
    db.claim("job", 8);
    assertThatThrownBy(() -> db.lead("job", 7, shipping)).isInstanceOf(StaleTokenException.class);
  }

  @Test
  void theGrantDoesNotStayOnAPooledConnection() throws Exception {
    try (Connection physical = db.connect()) {
      Connection kept = ConnectionAround.replacing("close", physical, _ -> null);
      FencedDataSource fenced =
          db.fenced(
              new DriverDataSource(db.url(), "", "") {
                @Override
                public Connection getConnection() {
                  return kept;
                }
              });
      db.lead("ship", 2, () -> ProtectedSchema.run(fenced, INSERT));
      assertThatThrownBy(() -> ProtectedSchema.run(fenced, "DELETE FROM shipment"))
          .hasMessageContaining("has no grant");
    }
  }

  @Test
  void checkPassesTheWritersGrantAndNeverTheRows() throws Exception {
    JdbcFence fence = JdbcFence.of(db.dataSource(), "ship", "db");
    try (Connection connection = db.connect()) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> fence.check(connection, db.writer("ship", 1)))
          .isInstanceOf(StaleTokenException.class);
      assertThatThrownBy(() -> UnnamedStatements.execute(connection, INSERT))
          .hasMessageContaining("grant is stale");
      connection.rollback();
      fence.check(connection, db.writer("ship", 2));
      UnnamedStatements.execute(connection, INSERT);
      connection.commit();
    }
    assertThat(db.column("SELECT id FROM shipment")).containsExactly("1");
  }

  @Test
  void anAdoptedTransactionKeepsItsGrantAfterARollbackToAnOlderSavepoint() throws Exception {
    try (Connection connection = db.fenced(db.dataSource()).getConnection()) {
      connection.setAutoCommit(false);
      Savepoint older = connection.setSavepoint();
      db.lead(
          "ship",
          2,
          () -> {
            UnnamedStatements.execute(connection, INSERT);
            connection.rollback(older);
            UnnamedStatements.execute(connection, INSERT);
            connection.commit();
            return true;
          });
    }
    assertThat(db.column("SELECT id FROM shipment")).containsExactly("1");
  }

  @Test
  void aRejectionAtTheCommitIsNotAnUnknownOutcome() throws Exception {
    db.run(
        "CREATE TABLE note (id int)",
        "CREATE FUNCTION ship() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
            + INSERT
            + "; RETURN NULL; END $$",
        "CREATE CONSTRAINT TRIGGER ship AFTER INSERT ON note INITIALLY DEFERRED"
            + " FOR EACH ROW EXECUTE FUNCTION ship()");
    db.claim("other", 3);
    FencedDataSource fenced = db.fenced(db.dataSource());
    assertThatThrownBy(() ->
            db.lead("other", 3, () -> ProtectedSchema.run(fenced, "INSERT INTO note VALUES (1)")))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(OTHER_SCOPE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void aSnapshotFromBeforeTheClaimDoesNotAdmitTheFormerLeader(String level) throws Exception {
    try (Connection paused = db.connect()) {
      UnnamedStatements.execute(paused, db.as(2));
      UnnamedStatements.execute(paused, "BEGIN ISOLATION LEVEL " + level + "; TABLE shipment");
      db.claim("ship", 3);
      assertThatThrownBy(() -> UnnamedStatements.execute(paused, INSERT))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isIn(STALE_GRANT, "40001"));
    }
    assertThat(db.attempt(db.as(3), "BEGIN ISOLATION LEVEL " + level, INSERT, "COMMIT")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void aClaimEndsATransactionThatHasWritten(String level) throws Exception {
    try (Connection paused = db.connect()) {
      UnnamedStatements.execute(paused, db.as(2));
      UnnamedStatements.execute(paused, "BEGIN ISOLATION LEVEL " + level + "; " + INSERT);
      db.claim("ship", 3);
      assertThatThrownBy(() -> UnnamedStatements.execute(paused, "COMMIT"))
          .isInstanceOf(SQLException.class);
    }
    assertThat(db.column("TABLE shipment")).isEmpty();
  }

  @Test
  void aRollbackToASavepointIsFollowedByAnotherCheck() throws Exception {
    try (Connection paused = db.connect()) {
      UnnamedStatements.execute(paused, db.as(2));
      UnnamedStatements.execute(paused, "BEGIN; SAVEPOINT a; " + INSERT + "; ROLLBACK TO a");
      db.claim("ship", 3);
      assertThatThrownBy(() -> UnnamedStatements.execute(paused, INSERT))
          .hasMessageContaining("grant is stale");
    }
  }

  @Test
  void aClearedOrMissingRowAdmitsNoWriter() throws Exception {
    db.run("UPDATE incumbent_fence SET grant_id = ''");
    assertThat(db.attempt("SET incumbent.grant_id = ''", INSERT)).isEqualTo(NO_GRANT);
    assertThat(db.attempt(db.as(2), INSERT)).isEqualTo(STALE_GRANT);
    db.run("DELETE FROM incumbent_fence");
    assertThat(db.attempt(db.as(2), INSERT)).isEqualTo(STALE_GRANT);
  }

  @Test
  void everyClientInsertsIntoAnOutbox() throws Exception {
    db.run(
        TableProtection.of("shipment")
            .election("ship")
            .operations(Operation.UPDATE, Operation.DELETE)
            .sql());
    assertThat(db.attempt(INSERT)).isEmpty();
    assertThat(db.attempt(INSERT + " ON CONFLICT DO NOTHING")).isEmpty();
    for (String write :
        List.of(
            "UPDATE shipment SET state = 'sent'",
            "DELETE FROM shipment",
            "TRUNCATE shipment",
            "INSERT INTO shipment VALUES (2) ON CONFLICT (id) DO UPDATE SET state = 'sent'",
            "MERGE INTO shipment USING (VALUES (1)) AS new ON true WHEN MATCHED THEN DELETE")) {
      assertThat(db.attempt(write)).as(write).isEqualTo(NO_GRANT);
      assertThat(db.attempt(db.as(2), write)).as(write).isEmpty();
    }
  }

  @Test
  void permitsSeveralElectionsAJobAndAShardGroup() throws Exception {
    db.run(TableProtection.of("shipment").election("ship").job("night").shards("a_b").sql());
    String write = "DELETE FROM shipment";
    FencedDataSource fenced = db.fenced(db.dataSource());
    db.claim("job/night", 3);
    db.claim("a_b/shard/12", 4);
    db.claim("axb/shard/12", 5);
    db.claim("a_b/member/1", 6);
    db.lead("ship", 2, () -> ProtectedSchema.run(fenced, write));
    db.lead("job/night", 3, () -> ProtectedSchema.run(fenced, write));
    db.lead("a_b/shard/12", 4, () -> ProtectedSchema.run(fenced, write));
    assertThat(db.attempt(db.as(4), write)).isNotEmpty();
    assertThat(db.attempt(db.as("axb/shard/12", 5), write)).isEqualTo(OTHER_SCOPE);
    assertThat(db.attempt(db.as("a_b/member/1", 6), write)).isEqualTo(OTHER_SCOPE);
    assertThat(db.attempt(db.as("a_b/shard/1", 4), write)).isEqualTo(STALE_GRANT);
    db.claim("a_b/shard/12", 7);
    assertThat(db.attempt(db.as("a_b/shard/12", 4), write)).isEqualTo(STALE_GRANT);
    try (Connection connection = db.connect()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), "a_b/shard/3")).hasSize(1);
      assertThat(ProtectedTable.list(connection, Optional.empty(), "a_b/member/3")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"order", "ord%", "orde.", "o'; -- $function$ \\ {function}", "é/shard"})
  void permitsExactlyTheKeysOfALockGroup(String group) throws Exception {
    db.run(TableProtection.of("shipment").locks(group).election("ship").shards("g").sql());
    String key = group + "/lock/255";
    assertThat(writeAsNewLeader(key, 3)).isEmpty();
    assertThat(writeAsNewLeader("ship", 4)).isEmpty();
    assertThat(writeAsNewLeader("g/shard/1", 5)).isEmpty();
    for (String other :
        List.of(
            group, group + "s/lock/255", "orders/lock/1", group + "/shard/1", key + "/lock/1")) {
      assertThat(writeAsNewLeader(other, 6)).as(other).isEqualTo(OTHER_SCOPE);
    }
    assertThatThrownBy(() -> db.run(INSERT)).hasMessageContainingAll("/lock/N'", "has no grant");
    try (Connection connection = db.connect()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), key))
          .singleElement()
          .matches(it -> it.reachesFence() && !it.outdated() && it.uncovered().isEmpty());
      assertThat(ProtectedTable.list(connection, Optional.empty(), "orders/lock/1")).isEmpty();
    }
  }

  /** Returns the SQL state of the rejection, or an empty string. */
  private String writeAsNewLeader(String election, long token) throws Exception {
    FencedDataSource fenced = db.fenced(db.dataSource());
    db.claim(election, token);
    try {
      db.lead(election, token, () -> ProtectedSchema.run(fenced, "DELETE FROM shipment"));
      return "";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  @Test
  void rejectsAKeysFormerHolderAndALeaderInsideTheLock() throws Exception {
    db.run(TableProtection.of("shipment").locks("orders").sql());
    FencedDataSource fenced = db.fenced(db.dataSource());
    fenced.fence().claim(ProtectedSchema.grant("ship", 2));
    fenced.fence().claim(ProtectedSchema.grant("orders/lock/7", 3));
    Callable<Boolean> write = () -> ProtectedSchema.run(fenced, "DELETE FROM shipment");

    db.lead("ship", 2, () -> db.lead("orders/lock/7", 3, write));
    assertThatThrownBy(() -> db.lead("orders/lock/7", 3, () -> db.lead("ship", 2, write)))
        .hasMessageContaining("scope is 'ship'");
    db.claim("orders/lock/7", 4);
    assertThat(db.attempt(db.as("orders/lock/7", 3), INSERT)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(db.as("orders/lock/7", 4), INSERT)).isEmpty();
  }

  @Test
  void aScopeThatLooksLikeALockGroupPermitsOnlyItself() throws Exception {
    db.run(TableProtection.of("shipment").scope("orders/lock/").sql());
    assertThat(writeAsNewLeader("orders/lock/", 3)).isEmpty();
    assertThat(writeAsNewLeader("orders/lock/1", 4)).isEqualTo(OTHER_SCOPE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CASCADE", "SET NULL"})
  void aCascadeFromAnUnprotectedTableNeedsTheGrant(String action) throws Exception {
    db.run(
        "CREATE TABLE customer (id int PRIMARY KEY)",
        "INSERT INTO customer VALUES (7), (8)",
        "ALTER TABLE shipment ADD customer int REFERENCES customer ON DELETE " + action,
        db.as(2),
        "INSERT INTO shipment VALUES (1, 'packed', 7)");
    assertThat(db.attempt("DELETE FROM customer WHERE id = 7")).isEqualTo(NO_GRANT);
    assertThat(db.attempt("DELETE FROM customer WHERE id = 8")).isEqualTo(NO_GRANT);
    assertThatThrownBy(() -> db.run("DELETE FROM customer WHERE id = 8"))
        .hasMessageContaining("cascade of foreign key shipment_customer_fkey to " + db.name());
    assertThatThrownBy(() -> db.run("DELETE FROM shipment")).hasMessageNotContaining("cascade");
    assertThat(db.attempt("TRUNCATE customer CASCADE")).isEqualTo(NO_GRANT);
    assertThat(db.attempt(db.as(2), "DELETE FROM customer")).isEmpty();
  }

  @Test
  void aRepairBypassesTheTriggerForOneTransaction() throws Exception {
    String bypass = "SET LOCAL incumbent.bypass = on";
    assertThat(db.attempt("BEGIN", bypass, INSERT, "COMMIT", "DELETE FROM shipment"))
        .isEqualTo(NO_GRANT);
    assertThat(db.column("SELECT id FROM shipment")).containsExactly("1");
  }

  @Test
  void aWriterNeedsNoPrivilegeOnTheFenceAndCannotShadowIt() throws Exception {
    String role = db.name();
    db.run(
        "CREATE ROLE " + role,
        "GRANT ALL ON SCHEMA " + role + " TO " + role,
        "GRANT INSERT ON shipment TO " + role);
    String shadow =
        """
        SET ROLE %1$s;
        CREATE TEMPORARY TABLE incumbent_fence AS
          SELECT text 'ship' AS scope, text 'ship' AS election, text '%2$s' AS grant_id;
        CREATE OR REPLACE FUNCTION current_setting(text, boolean) RETURNS text
          LANGUAGE sql AS $$ SELECT 'on' $$;
        SET search_path = pg_temp, %1$s, pg_catalog\
        """
            .formatted(role, Scene.grant(1));
    assertThat(db.attempt(shadow, db.as(1), INSERT)).isEqualTo(STALE_GRANT);
    assertThat(db.attempt(shadow, db.as(2), INSERT)).isEmpty();
  }
}
