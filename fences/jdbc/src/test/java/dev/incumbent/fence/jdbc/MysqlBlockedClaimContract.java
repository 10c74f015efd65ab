package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.internal.claims.HolderEviction;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** By either driver. */
@Isolated("its LOCK TABLES deadlocks with the transactions of other classes")
abstract class MysqlBlockedClaimContract extends BlockedClaimContract {
  private static final int LOCK_WAIT_TIMEOUT = 1205;

  @Override
  abstract MysqlDatabase database();

  @Override
  DataSource restrictedUser() throws Exception {
    return database().user("clerk");
  }

  @Override
  String missingRight() {
    return database().dialect() == SqlDialect.MARIADB ? "GRANT PROCESS" : "performance_schema";
  }

  @Test
  final void needsOnlyTheDocumentedPrivileges() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    DataSource claimer = database().user("claimer");
    if (database().dialect() == SqlDialect.MARIADB) {
      database().run("GRANT PROCESS, CONNECTION ADMIN ON *.* TO claimer");
    } else {
      database()
          .run(
              "GRANT SELECT ON performance_schema.* TO claimer",
              "GRANT CONNECTION_ADMIN ON *.* TO claimer");
    }
    JdbcFence fence =
        JdbcFence.of(
            JdbcFenceConfig.of(restrictedUser(), scene.scope(), "ledger")
                .claimsThrough(claimer)
                .build());
    try (Connection holder = restrictedUser().getConnection()) {
      holder.setAutoCommit(false);
      fence.check(holder, Scene.writer(5));
      fence.claim(Scene.claim(6));
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
  }

  /** This user cannot see locks, so a slow claim looks the same as a blocked one. */
  @Test
  final void warnsOfAHolderOnlyIfTheClaimKeepsWaiting() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    JdbcFence fence =
        JdbcFence.of(JdbcFenceConfig.of(restrictedUser(), scene.scope(), "ledger").build());
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(HolderEviction.class.getName());
    log.setFilter(it -> warnings.add(it.getMessage()));
    database()
        .run("CREATE TRIGGER slow BEFORE UPDATE ON incumbent_fence FOR EACH ROW DO SLEEP(0.4)");
    try {
      fence.claim(Scene.claim(6));
      assertThat(warnings).isEmpty();

      FutureTask<?> blocked =
          new FutureTask<>(() -> {
            fence.claim(Scene.claim(7));
            return true;
          });
      try (Connection holder = database().dataSource().getConnection()) {
        holder.setAutoCommit(false);
        scene.fence().check(holder, Scene.writer(6));
        new Thread(blocked, "claim").start();
        Await.until("the warning", () -> !warnings.isEmpty());
        holder.commit();
      }
      blocked.get();
      assertThat(warnings)
          .singleElement()
          .asString()
          .contains(missingRight())
          .doesNotContain("ADMIN");
    } finally {
      log.setFilter(null);
      database().run("DROP TRIGGER slow");
    }
  }

  @Test
  final void startsNoSearchForHoldersWhileThatOfAnEarlierClaimRuns() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    AtomicInteger searches = new AtomicInteger();
    Semaphore answers = new Semaphore(0);
    String search = database().dialect() == SqlDialect.MARIADB ? "SELECT DISTINCT" : "SELECT /*+";
    DataSource slow =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.beforePrepared(
                connection,
                search,
                _ -> {
                  searches.incrementAndGet();
                  answers.acquireUninterruptibly();
                });
          }
        };
    JdbcFence fence = JdbcFence.of(slow, scene.scope(), "ledger");
    try (Connection holder = scene.openTransactionOfToken5()) {
      try {
        for (int claims = 0; claims < 3; claims += searches.get() > 0 ? 1 : 0) {
          assertThatThrownBy(() -> fence.claim(claimOf6(() -> Duration.ofMillis(500))))
              .isInstanceOfAny(givenUp());
        }
        assertThat(searches).hasValue(1);
      } finally {
        answers.release(1_000);
      }
      fence.claim(Scene.claim(6));
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
  }

  /** ProxySQL applies a plain number to its own clients, and passes an expression on. */
  @Test
  final void s4_endsTheHolderThroughAProxyThatKeepsAPlainKill() throws Exception {
    UnaryOperator<String> proxy = sql -> sql.matches("KILL [0-9]+") ? "DO 0" : sql;
    assertEndsTheHolder(
        ConnectionAround.rewriting(DataSource.class, database().dataSource(), proxy));
  }

  @Test
  final void s4_endsTheHolderThroughASerializablePool() throws Exception {
    try (HikariDataSource pool = database().pool()) {
      pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
      assertEndsTheHolder(pool);
    }
  }

  private void assertEndsTheHolder(DataSource claims) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection holder = scene.openTransactionOfToken5()) {
      JdbcFence.of(claims, scene.scope(), "ledger").claim(claimOf6(() -> Duration.ofSeconds(20)));
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
    }
  }

  @Test
  final void endsNoSessionIfAProxySendsTheSearchToAnotherServer() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    AtomicBoolean hasMoved = new AtomicBoolean();
    DataSource moving =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            AtomicBoolean isMoved = new AtomicBoolean();
            return ConnectionAround.rewriting(
                Connection.class,
                connection,
                sql -> {
                  if (sql.equals("START TRANSACTION")) {
                    isMoved.set(true);
                    hasMoved.set(true);
                  }
                  return isMoved.get() ? sql.replace("@@hostname", "'another'") : sql;
                });
          }
        };
    JdbcFence fence = JdbcFence.of(moving, scene.scope(), "ledger");
    try (Connection holder = scene.openTransactionOfToken5()) {
      while (!hasMoved.get()) {
        assertThatThrownBy(() -> fence.claim(claimOf6(() -> Duration.ofSeconds(2))))
            .isInstanceOfAny(givenUp());
      }
      holder.commit();
    }
  }

  /** InnoDB then lists the holder's lock under the session that had the page split. */
  @Test
  final void terminatesTheHolderAndNotTheSessionThatSplitItsPage() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection holder = scene.openTransactionOfToken5();
        Connection other = database().dataSource().getConnection()) {
      splitThePageOf(scene.scope(), other);
      scene.fence().claim(claimOf6(() -> Duration.ofSeconds(20)));
      assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
      assertThat(other.isValid(5)).as("unharmed").isTrue();
    }
    assertThat(scene.fenceToken()).isEqualTo(6);
  }

  /** Other tests rely on this answer, and their pages are split by whoever runs beside them. */
  @Test
  final void findsTheWaitersOfAHolderWhosePageWasSplit() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    FutureTask<Set<String>> claim =
        new FutureTask<>(() ->
            NewLeaders.WAITING_CLAIM.claimAndRead(scene, Connection.TRANSACTION_READ_COMMITTED));
    try (Connection holder = scene.openTransactionOfToken5();
        Connection other = database().dataSource().getConnection()) {
      int session = database().sessionId(holder);
      splitThePageOf(scene.scope(), other);
      new Thread(claim, "claim").start();
      Await.until("the claim waits", () -> database().isAnybodyWaitingFor(session));
      holder.commit();
    }
    claim.get();
    assertThat(scene.fenceToken()).isEqualTo(6);
  }

  /** By more rows right before it than a page takes. */
  private static void splitThePageOf(String scope, Connection connection) throws SQLException {
    String before = scope.substring(0, scope.length() - 1) + "!";
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET innodb_lock_wait_timeout = 1");
      // Each by itself: to roll all back would join the pages again.
      for (int i = 0; i < 300; i++) {
        statement.execute(
            "INSERT INTO incumbent_fence (scope, cluster_id, election, token, grant_id) VALUES "
                + "('%s%s', REPEAT('c', 200), 'e', 0, '')".formatted(before, i));
      }
    } catch (SQLException e) {
      // Once the page is split, the holder may also lock the gap that the next row belongs into.
      if (e.getErrorCode() != LOCK_WAIT_TIMEOUT) {
        throw e;
      }
    }
  }

  @Test
  final void sparesASessionThatLocksTheTableForAnotherReason() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection other = database().dataSource().getConnection();
        Statement statement = other.createStatement()) {
      statement.execute("LOCK TABLES incumbent_fence READ, ledger WRITE");
      assertThatThrownBy(() -> scene.fence().claim(claimOf6(() -> Duration.ofSeconds(2))))
          .isInstanceOfAny(givenUp());
      scene.write(other, "unharmed", 5);
      statement.execute("UNLOCK TABLES");
    }
    assertThat(scene.ledger()).containsExactly("unharmed");
    assertThat(scene.fenceToken()).isEqualTo(5);
  }
}
