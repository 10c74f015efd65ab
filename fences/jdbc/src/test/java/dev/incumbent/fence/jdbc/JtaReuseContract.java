package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.mysql.cj.jdbc.MysqlXADataSource;
import dev.incumbent.error.StaleTokenException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import javax.transaction.TransactionManager;
import org.apache.commons.dbcp2.managed.BasicManagedDataSource;
import org.apache.geronimo.transaction.manager.TransactionManagerImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.xa.PGXADataSource;

/** JTA pools whose connections can serve one transaction after another. */
@ResourceLock("Atomikos")
abstract class JtaReuseContract {
  enum Pool {
    DBCP,
    ATOMIKOS
  }

  private TransactionManager manager;
  private AutoCloseable cleanUp;
  private FencedScene scene;

  abstract Database database();

  @AfterEach
  final void close() throws Exception {
    if (manager.getTransaction() != null) {
      Throwable _ = catchThrowable(manager::rollback);
    }
    cleanUp.close();
  }

  @ParameterizedTest
  @CsvSource({"DBCP, false", "DBCP, true", "ATOMIKOS, false"})
  final void s3_checksEachTransaction(Pool pool, boolean isJoined) throws Exception {
    try (Connection connection = connect(pool)) {
      for (String entry : List.of("first", "undone", "second")) {
        manager.begin();
        scene.ledger().write(connection, entry, 5);
        if (entry.equals("undone")) {
          manager.rollback();
        } else {
          manager.commit();
        }
      }
      scene.claim(6);
      manager.begin();
      if (isJoined) {
        try (Connection other = scene.dataSource().unfenced().getConnection()) {
          scene.ledger().write(other, "through another connection", 0);
        }
      }
      assertThatThrownBy(() -> scene.ledger().write(connection, "stale", 5))
          .isInstanceOf(StaleTokenException.class);
      assertThatThrownBy(manager::commit).isInstanceOf(Exception.class);
    }
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  @ParameterizedTest
  @EnumSource
  final void returnsToAutocommitModeAfterATransaction(Pool pool) throws Exception {
    try (Connection connection = connect(pool)) {
      manager.begin();
      scene.ledger().write(connection, "managed", 5);
      connection.setAutoCommit(false); // DBCP itself would reject it
      manager.commit();
      scene.ledger().write(connection, "alone", 5);
      assertThat(scene.entries()).containsExactly("alone", "managed");
    }
  }

  @ParameterizedTest
  @EnumSource
  @ResourceLock(DeadlockRival.TABLE)
  final void s3_doesNotLockAgainAfterADeadlock(Pool pool) throws Exception {
    DeadlockRival.createTable(database());
    try (DeadlockRival rival = new DeadlockRival(database());
        Connection connection = connect(pool)) {
      int session = DeadlockRival.prepareVictim(database(), connection);
      manager.begin();
      scene.ledger().write(connection, "before", 5);
      assertThatThrownBy(() ->
              rival.defeat(
                  connection,
                  session,
                  () -> DeadlockRival.execute(connection, DeadlockRival.CLOSING_UPDATE)))
          .isInstanceOf(SQLException.class);
      assertThatThrownBy(() -> scene.ledger().write(connection, "after", 5))
          .isInstanceOf(SQLException.class);
      Throwable _ = catchThrowable(manager::commit);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"DBCP, false", "DBCP, true", "ATOMIKOS, false", "ATOMIKOS, true"})
  final void createsTheFenceOutsideTheCallersTransaction(Pool pool, boolean isMarked)
      throws Exception {
    try (Connection connection = connect(pool)) {
      manager.begin();
      scene.ledger().write(connection, "caller's", 5);
      if (isMarked) {
        manager.setRollbackOnly();
      }
      int status = manager.getStatus();
      FencedDataSource.of(scene.dataSource().unfenced()).create();

      assertThat(manager.getStatus()).isEqualTo(status);
      assertThat(catchThrowable(manager::commit) != null).isEqualTo(isMarked);
    }
    assertThat(scene.entries()).hasSize(isMarked ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"DBCP, false", "DBCP, true", "ATOMIKOS, false", "ATOMIKOS, true"})
  final void s3_checksEachTransactionOfATask(Pool pool, boolean staysOpen) throws Exception {
    connect(pool).close();
    TestLeadership work = scene.leadership(5);
    try (Connection kept = staysOpen ? scene.dataSource().getConnection() : null) {
      for (String entry : List.of("first", "second", "stale")) {
        manager.begin();
        if (entry.equals("stale")) {
          assertThat(TaskContract.isAwaited(work)).isFalse();
          scene.claim(6);
        }
        FencedScene.inTask(
            work,
            () -> {
              if (kept == null) {
                return FencedDataSourceContract.insert(scene, entry, 0);
              }
              scene.ledger().write(kept, entry, 0);
              return true;
            });
        if (!entry.equals("stale")) {
          manager.commit();
        }
      }
      assertThatThrownBy(manager::commit).hasStackTraceContaining(TestLeadership.ADVICE);
    }
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  @ParameterizedTest
  @CsvSource({"DBCP, false", "DBCP, true", "ATOMIKOS, false", "ATOMIKOS, true"})
  final void reportsEachCommitOfChangedRows(Pool pool, boolean isTask) throws Exception {
    connect(pool).close();
    var reported = scene.reported(6);
    try (Connection connection = scene.dataSource().getConnection()) {
      for (String entry : List.of("first", "undone", "second")) {
        manager.begin();
        reported.run(
            isTask,
            () -> {
              scene.ledger().write(connection, entry, 6);
              return true;
            });
        if (entry.equals("undone")) {
          manager.rollback();
        } else {
          manager.commit();
        }
      }
    }
    assertThat(reported.commits()).hasValue(2);
  }

  private Connection connect(Pool pool) throws Exception {
    scene = FencedScene.created(database(), pool == Pool.DBCP ? dbcp() : atomikos());
    scene.claim(5);
    return scene.lead(5, scene.dataSource()::getConnection);
  }

  private DataSource dbcp() throws Exception {
    manager = new TransactionManagerImpl();
    BasicManagedDataSource pool = new BasicManagedDataSource();
    pool.setTransactionManager(manager);
    pool.setUrl(database().address().url());
    pool.setUsername(database().address().user());
    pool.setPassword(database().address().password());
    cleanUp = pool;
    return pool;
  }

  static UserTransactionManager startAtomikos() throws Exception {
    Map.of(
            "tm_unique_name",
            "test",
            "enable_logging",
            "false",
            "oltp_max_retries",
            "0",
            "oltp_retry_interval",
            "100",
            "default_jta_timeout",
            "120000")
        .forEach((name, value) -> System.setProperty("com.atomikos.icatch." + name, value));
    UserTransactionManager atomikos = new UserTransactionManager();
    atomikos.setForceShutdown(true);
    atomikos.init();
    return atomikos;
  }

  private DataSource atomikos() throws Exception {
    UserTransactionManager atomikos = startAtomikos();
    manager = atomikos;
    AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
    pool.setUniqueResourceName("ledger");
    pool.setXaDataSource(xaDataSource(database()));
    pool.setLocalTransactionMode(true);
    pool.setMaxPoolSize(3);
    cleanUp =
        () -> {
          pool.close();
          atomikos.close();
        };
    return pool;
  }

  static XADataSource xaDataSource(Database database) {
    if (database.dataSource() instanceof XADataSource xa) {
      return xa;
    }
    if (database.address().url().startsWith("jdbc:mysql:")) {
      MysqlXADataSource xa = new MysqlXADataSource();
      xa.setUrl(database.address().url());
      xa.setUser(database.address().user());
      xa.setPassword(database.address().password());
      return xa;
    }
    PGXADataSource xa = new PGXADataSource();
    xa.setUrl(database.address().url());
    xa.setUser(database.address().user());
    xa.setPassword(database.address().password());
    return xa;
  }
}
