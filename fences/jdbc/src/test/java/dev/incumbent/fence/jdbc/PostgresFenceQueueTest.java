package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceQueue;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers queue behind a waiting claim, and only behind that of their own scope (L-1). */
@Tag("postgresql")
@Timeout(120)
final class PostgresFenceQueueTest {
  private static final TokenSpace SHIP = new TokenSpace("cluster-1", new ElectionName("ship"));
  private static final String INSERT = "INSERT INTO shipment DEFAULT VALUES";

  /** The check of version 0.4, which takes no advisory lock. */
  private static final String OLD_CHECK =
      "SELECT FROM incumbent_fence WHERE scope = 'ship' FOR SHARE";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private ProtectedSchema db;

  /** May not terminate the writers, so its claims wait. */
  private JdbcFence patient;

  @BeforeEach
  void protect() throws Exception {
    db = ProtectedSchema.create();
    db.run(
        "CREATE TABLE shipment ()",
        TableProtection.of("shipment").election("ship").election("track").sql(),
        "CREATE USER #; GRANT USAGE ON SCHEMA # TO #; GRANT ALL ON incumbent_fence TO #"
            .replace("#", db.name()));
    db.claim("ship", 1);
    patient = JdbcFence.of(new DriverDataSource(db.url(), db.name(), ""), "ship", "ship");
  }

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writersQueueBehindAClaimOrMoveWithoutLockingTheRow(boolean moves) throws Exception {
    try (Connection holder = open(1, INSERT)) {
      Future<?> change =
          moves
              ? threads.submit(() -> patient.move(SHIP, OptionalLong.empty(), Scene.PLENTY))
              : claimPatiently();
      awaitWaiters("advisory", 1);
      Future<String> script = threads.submit(() -> db.attempt(db.as(1), INSERT));
      Future<?> fenced = threads.submit(() -> patient.transaction(db.writer("ship", 1), _ -> 1));
      awaitWaiters("advisory", 3);
      holder.commit();

      change.get();
      assertThat(script.get()).isEqualTo(TableProtection.STALE_GRANT);
      assertThatThrownBy(fenced::get).hasCauseInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void disturbsNoOtherScopeAndNoOtherFenceTable() throws Exception {
    db.claim("track", 9);
    try (Connection holder = open(1, INSERT);
        Connection other = open(9, INSERT)) {
      ProtectedSchema.create().claim("ship", 5);
      Future<?> _ = claimPatiently();
      awaitWaiters("advisory", 1);
      assertThat(db.attempt(db.as(9), INSERT)).isEmpty();

      db.claim("ship", 3);

      other.commit();
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {FenceQueue.SHARED + " FROM incumbent_fence", "FROM incumbent_fence FOR SHARE"})
  void theFirstStatementOfAClaimNeitherWaitsNorOvertakesEitherLock(String lock) throws Exception {
    FenceDialect dialect = SqlDialect.POSTGRESQL.dialect();
    try (Connection holder = open(1, "SELECT " + lock);
        Connection claim = open(1, "SET lock_timeout = '5s'");
        PreparedStatement raise =
            claim.prepareStatement(dialect.table().sql(dialect.raiseIfFree().orElseThrow()))) {
      FenceTable.bindRaise(raise, "ship", SHIP, 2, "another");
      assertThat(raise.executeQuery().next()).isFalse();
      holder.commit();

      assertThat(raise.executeQuery().next()).isTrue();
      assertThat(raise.executeQuery().next()).as("the token is not larger").isFalse();
    }
  }

  @Test
  void anUpdateThatChangesNothingDoesNotQueue() throws Exception {
    FenceDialect dialect = SqlDialect.POSTGRESQL.dialect();
    try (Connection holder = open(1, INSERT);
        Connection late = open(1, "SET lock_timeout = '5s'");
        PreparedStatement raise =
            late.prepareStatement(dialect.table().sql(dialect.committing(FenceTable.RAISE)))) {
      FenceTable.bindRaise(raise, "ship", SHIP, 1, "another");
      assertThat(raise.executeQuery().next()).isFalse();
      holder.commit();
    }
  }

  @Test
  void evictsAWriterThatLocksInTheReverseOrderThroughAnEarlierClaim() throws Exception {
    db.run("ALTER ROLE " + db.name() + " SET deadlock_timeout = '1h'");
    try (Connection old = open(1, "SET deadlock_timeout = '1h';" + OLD_CHECK)) {
      Future<?> _ = claimPatiently();
      awaitWaiters("transactionid", 1);
      Future<?> write = threads.submit(() -> old.createStatement().execute(INSERT));
      awaitWaiters("advisory", 1);

      db.claim("ship", 3);

      assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
    }
  }

  @Test
  void evictsAllWritersInTheReverseOrderInOneRound() throws Exception {
    db.run("ALTER ROLE " + db.name() + " SET deadlock_timeout = '1h'");
    try (Connection one = open(1, "SET deadlock_timeout = '1h';" + OLD_CHECK);
        Connection two = open(1, "SET deadlock_timeout = '1h';" + OLD_CHECK);
        Connection evictor = db.connect()) {
      Future<?> claim = claimPatiently();
      awaitWaiters("transactionid", 1);
      for (Connection old : List.of(one, two)) {
        Future<?> _ = threads.submit(() -> old.createStatement().execute(INSERT));
      }
      awaitWaiters("advisory", 2);
      String claimer =
          "SELECT pid FROM pg_locks WHERE relation = 'incumbent_fence'::regclass"
              + " AND mode = 'RowExclusiveLock'";
      int waiting = Integer.parseInt(db.column(claimer).getFirst());

      assertThat(SqlDialect.POSTGRESQL.dialect().endHolders(evictor, waiting, "ship", 2))
          .hasSize(2);
      claim.get();
    }
  }

  /** The claim closes the cycle, and only it looks for one, so it is the victim. */
  @Test
  void retriesAClaimThatDeadlocksWithAWriterInTheReverseOrder() throws Exception {
    try (Connection current = open(1, INSERT);
        Connection old = open(1, "SET deadlock_timeout = '1h';" + OLD_CHECK)) {
      Future<?> claim = claimPatiently();
      awaitWaiters("advisory", 1);
      Future<?> write = threads.submit(() -> old.createStatement().execute(INSERT));
      awaitWaiters("advisory", 2);
      current.commit();

      write.get();
      assertThat(claim).isNotDone();
      old.commit();
      claim.get();
    }
    assertThat(db.attempt(db.as(1), INSERT)).isEqualTo(TableProtection.STALE_GRANT);
  }

  private Connection open(long token, String sql) throws SQLException {
    Connection connection = db.connect();
    connection.setAutoCommit(false);
    UnnamedStatements.execute(connection, db.as(token) + ";" + sql);
    return connection;
  }

  private Future<?> claimPatiently() {
    return threads.submit(() -> {
      patient.claim(new Claim(SHIP, new FencingToken(2), Scene.grant(2), () -> Scene.PLENTY));
      return true;
    });
  }

  private void awaitWaiters(String lockType, int count) {
    String waiters =
        ("SELECT pid FROM pg_locks WHERE NOT granted AND locktype = '" + lockType + "'")
            + " INTERSECT SELECT pid FROM pg_locks WHERE relation = 'incumbent_fence'::regclass";
    Await.until(count + " wait for " + lockType, () -> db.column(waiters).size() == count);
  }
}
