package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSource.withoutFence;
import static dev.incumbent.fence.jdbc.NestedLeadershipContract.assertStale;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link FencedDataSource#boundTo} (S-3). The test's own thread has no leadership. */
abstract class BoundDataSourceContract {
  private static final String INSERT = "INSERT INTO ledger VALUES (?, ?, 0)";

  private FencedScene engine;
  private FencedScene lock;
  private Leadership leadership;
  private DataSource bound;

  abstract Database database();

  @BeforeEach
  final void bind() throws Exception {
    engine = FencedScene.created(database());
    TokenSpace space = new TokenSpace("cluster-1", new ElectionName("lock " + UUID.randomUUID()));
    lock = new FencedScene(engine.ledger(), engine.dataSource(), space, engine.counters());
    engine.claim(10);
    lock.claim(20);
    leadership = leadership(10);
    bound = engine.dataSource().boundTo(leadership);
  }

  @Test
  final void s3_rejectsAWriteAfterTheEndAndAfterASuccessorsClaim() throws Exception {
    write(bound, "leads");
    leadership.giveUp("ended");
    assertThatThrownBy(() -> write(bound, "ended")).isInstanceOf(LeadershipLostException.class);
    engine.claim(11);
    assertStale(10, () -> write(bound, "replaced"));
    write(engine.dataSource(), "not bound");
    assertThat(engine.entries()).containsExactly("leads", "not bound");
  }

  @Test
  final void s3_checksTheBoundTokenWhateverTheThreadHas() throws Exception {
    engine.claim(11);
    try (Connection earlier = engine.lead(11, () -> withoutFence(bound::getConnection))) {
      assertStale(10, () -> write(earlier, "no leadership"));
      assertStale(10, () -> engine.lead(11, () -> write(earlier, "newer")));
      assertStale(10, () -> lock.lead(20, () -> write(earlier, "lock")));
      assertStale(10, () -> withoutFence(() -> write(earlier, "opted out")));
    }
    assertStale(10, () -> engine.lead(11, () -> write(bound, "newer")));
    assertStale(10, () -> engine.lead(10, () -> withoutFence(() -> write(bound, "opted out"))));
    assertStale(
        10,
        () -> engine.lead(10, () -> withoutFence(() -> lock.lead(20, () -> write(bound, "lock")))));
    assertThat(engine.entries()).isEmpty();
  }

  @Test
  final void s3_checksTheThreadsLeadershipsToo() throws Exception {
    lock.lead(20, () -> write(bound, "both lead"));
    try (Connection underLock = lock.lead(20, bound::getConnection)) {
      lock.claim(21);
      assertStale(20, () -> write(underLock, "handed on"));
    }
    assertStale(20, () -> lock.lead(20, () -> write(bound, "stale lock")));
    assertStale(20, () -> lock.lead(20, () -> engine.lead(10, () -> write(bound, "outer lock"))));
    engine.claim(11);
    DataSource newer = engine.dataSource().boundTo(leadership(11));
    assertStale(10, () -> engine.lead(10, () -> write(newer, "stale thread")));
    assertThat(engine.entries()).containsExactly("both lead");
  }

  @Test
  final void s3_aBatchKeepsItsLockWhenAnEntryIsAddedAfterIt() throws Exception {
    assertBatchKeepsItsLock(bound.getConnection());
    assertBatchKeepsItsLock(engine.lead(10, engine.dataSource()::getConnection));
    assertThat(engine.entries()).isEmpty();
  }

  private void assertBatchKeepsItsLock(Connection connection) throws Exception {
    lock.claim(21);
    try (connection;
        PreparedStatement batch = connection.prepareStatement(INSERT)) {
      lock.lead(20, () -> add(batch, "under a stale lock"));
      add(batch, "after it");
      assertStale(20, batch::executeBatch);
    }
  }

  private boolean add(PreparedStatement batch, String entry) throws SQLException {
    batch.setString(1, engine.ledger().scope());
    batch.setString(2, entry);
    batch.addBatch();
    return true;
  }

  @Test
  final void aPoolAboveItDropsAConnectionThatAClaimHasEnded() throws Exception {
    try (HikariDataSource below = database().pool();
        HikariDataSource pool = poolAbove(FencedDataSource.of(below).boundTo(leadership))) {
      write(pool, "before");
      TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(pool));
      Runnable replaced =
          () ->
              transactions.executeWithoutResult(_ -> {
                write(pool, "stale lock");
                lock.claim(21);
              });
      assertStale(20, () -> lock.lead(20, Executors.callable(replaced)));
      write(pool, "after");
    }
    assertThat(engine.entries()).containsExactly("after", "before");
  }

  @Test
  final void rejectsALockThatStartsInsideItsTransaction() throws Exception {
    try (Connection connection = bound.getConnection()) {
      connection.setAutoCommit(false);
      write(connection, "before");
      engine.lead(10, () -> write(connection, "on the leader's thread"));
      assertThatThrownBy(() -> lock.lead(20, () -> write(connection, "unchecked lock")))
          .isInstanceOf(RejectedException.class);
      connection.commit();
    }
    assertThat(engine.entries()).containsExactly("before", "on the leader's thread");
  }

  @Test
  final void s3_staysBoundOnEveryPathToAConnection() throws Exception {
    engine.claim(11);
    assertStale(10, () -> write(bound.unwrap(DataSource.class), "unwrapped"));
    assertStale(10, () -> write(FencedDataSource.of(bound), "wrapped again"));
    Database.Address user = database().address();
    try (Connection connection = bound.getConnection(user.user(), user.password());
        Statement statement = connection.createStatement()) {
      assertStale(10, () -> write(connection, "with credentials"));
      assertStale(10, () -> write(connection.unwrap(Connection.class), "unwrapped connection"));
      assertStale(10, () -> write(statement.getConnection(), "the statement's"));
      assertStale(10, () -> write(connection.getMetaData().getConnection(), "the metadata's"));
    }
    assertThat(engine.entries()).isEmpty();
  }

  @Test
  final void s3_fencesTheConnectionsOfAPoolAboveIt() throws Exception {
    try (HikariDataSource pool = poolAbove(bound)) {
      write(pool, "first");
      lock.lead(20, () -> write(pool, "under a lock"));
      lock.claim(21);
      write(pool, "after the lock");
      engine.claim(11);
      assertStale(10, () -> write(pool, "stale"));
      assertStale(10, () -> engine.lead(11, () -> write(pool, "under the successor")));
    }
    try (HikariDataSource pool = poolAbove(engine.dataSource().boundTo(leadership(11)))) {
      write(pool, "successor");
    }
    assertThat(engine.entries())
        .containsExactly("after the lock", "first", "successor", "under a lock");
  }

  @Test
  final void s3_fencesTheTransactionsOfAManagerAboveAPool() throws Exception {
    try (HikariDataSource pool = poolAbove(bound)) {
      TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(pool));
      transactions.executeWithoutResult(_ -> write(pool, "committed"));
      assertStale(
          10,
          () ->
              transactions.executeWithoutResult(_ -> {
                write(pool, "paused before the commit");
                engine.claim(11);
              }));
    }
    assertThat(engine.entries()).containsExactly("committed");
  }

  @Test
  final void joinsTheTransactionOfAnotherBindingOfTheSameLeadership() throws Exception {
    TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(bound));
    transactions.executeWithoutResult(status -> {
      write(engine.dataSource().boundTo(leadership), "rolled back");
      status.setRollbackOnly();
    });
    engine.claim(11);
    assertStale(10, () -> transactions.executeWithoutResult(_ -> write(bound, "stale")));
    assertThat(engine.entries()).isEmpty();
  }

  @Test
  final void showsTheLeadershipOnlyToTheDataSourceBelow() throws Exception {
    DataSource routing =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            assertThat(CurrentLeadership.find()).contains(leadership);
            return connection;
          }
        };
    FencedDataSource.of(routing).boundTo(leadership).getConnection().close();
    assertThat(CurrentLeadership.find()).isEmpty();
  }

  @Test
  final void losesItsConnectionsWhenTheWorkIsAbandoned() throws Exception {
    LeaderConnections tracked = LeaderConnections.track(leadership);
    FutureTask<Connection> borrowed = new FutureTask<>(bound::getConnection);
    new Thread(borrowed).start();
    try (Connection connection = borrowed.get()) {
      tracked.abort();
      assertThat(connection.isClosed()).isTrue();
    }
  }

  @Test
  @SuppressWarnings("NullAway") // Null would mean that nothing is checked.
  final void rejectsNull() {
    assertThatNullPointerException().isThrownBy(() -> engine.dataSource().boundTo(null));
  }

  private Leadership leadership(long token) {
    return new TestLeadership(
        new FencedWriter(
            engine.space(), new FencingToken(token), Scene.grant(token), () -> Scene.PLENTY));
  }

  private static HikariDataSource poolAbove(DataSource source) {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(source);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  private boolean write(DataSource source, String entry) {
    return new JdbcTemplate(source).update(INSERT, engine.ledger().scope(), entry) == 1;
  }

  private boolean write(Connection connection, String entry) throws SQLException {
    engine.ledger().write(connection, entry, 0);
    return true;
  }
}
