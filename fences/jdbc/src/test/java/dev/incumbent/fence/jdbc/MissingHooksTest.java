package dev.incumbent.fence.jdbc;

import static dev.incumbent.testing.ChangedLibrary.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import dev.incumbent.testing.ChangedLibrary;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import javax.transaction.TransactionManager;
import org.apache.commons.dbcp2.managed.BasicManagedDataSource;
import org.apache.geronimo.transaction.manager.TransactionManagerImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/** A pool or driver that lacks the fence's hook fails the call that needs it. */
final class MissingHooksTest {
  @ParameterizedTest
  @CsvSource({
    "dbcp, getTransactionContext, commons-dbcp",
    "atomikos, getCompositeTransactionManager, atomikos",
    "atomikos, CompositeTransactionManager, atomikos",
    "atomikos, setRollbackOnly, atomikos"
  })
  @Tag("h2")
  @ResourceLock("Atomikos")
  void rejectsAJtaPool(String pool, String hook, String library) {
    assertThatThrownBy(() -> run(hook, pool, H2Database.INSTANCE))
        .rootCause()
        .message()
        .contains(library, "without the fence's check");
  }

  @ParameterizedTest
  @CsvSource({
    "dbcp, ManagedConnection",
    "dbcp, org.apache.commons.dbcp2",
    "dbcp, getCompositeTransactionManager",
    "atomikos, getTransactionContext"
  })
  @Tag("h2")
  @ResourceLock("Atomikos")
  void acceptsARepackagedPoolAndIgnoresAnUnusedOne(String pool, String renamed) throws Exception {
    assertThat(run(renamed, pool, H2Database.INSTANCE)).isEmpty();
  }

  @Test
  @Tag("mariadb")
  void fencesAnUnknownLocatorOfMysqlsDriver() throws Exception {
    Database locators = MysqlDatabase.mysql().with("emulateLocators=true");

    assertThat(run("BlobFromLocator", "readBlobs", locators)).isEmpty();
    assertThat(run(NOTHING, "readBlobs", locators)).isEmpty();
  }

  @Test
  @Tag("postgresql")
  void rejectsLargeObjectsOnlyIfTheFenceNoLongerOverridesAMethod() throws Exception {
    assertThat(run(NOTHING, "createLargeObjects", PostgresDatabase.require())).isEmpty();
    assertThatThrownBy(() -> run("createLO", "createLargeObjects", PostgresDatabase.require()))
        .rootCause()
        .hasMessageContainingAll("pgjdbc", "bypass the fence");
  }

  private static List<String> run(String hook, String scenario, Database database)
      throws Exception {
    Database.Address at = database.address();
    return ChangedLibrary.run(
        hook,
        MissingHooksTest.class,
        scenario,
        database.dialect().name(),
        at.url(),
        at.user(),
        at.password());
  }

  /** The test's server, as the other class loader sees it. */
  private record SharedDatabase(SqlDialect dialect, Address address) implements Database {
    SharedDatabase(String[] given) {
      this(SqlDialect.valueOf(given[0]), new Address(given[1], given[2], given[3]));
    }

    @Override
    public DataSource emptyDataSource() {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<Integer> isolationLevels() {
      throw new UnsupportedOperationException();
    }
  }

  static void dbcp(String[] given) throws Exception {
    Database database = new SharedDatabase(given);
    TransactionManager manager = new TransactionManagerImpl();
    try (BasicManagedDataSource pool = new BasicManagedDataSource()) {
      pool.setTransactionManager(manager);
      pool.setXaDataSourceInstance((XADataSource) database.dataSource());
      writeTwice(FencedScene.created(database, pool), manager);
    }
  }

  static void atomikos(String[] given) throws Exception {
    Database database = new SharedDatabase(given);
    System.setProperty("com.atomikos.icatch.tm_unique_name", "test");
    System.setProperty("com.atomikos.icatch.enable_logging", "false");
    UserTransactionManager manager = new UserTransactionManager();
    manager.setForceShutdown(true);
    manager.init();
    AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
    try {
      pool.setUniqueResourceName(UUID.randomUUID().toString());
      pool.setXaDataSource((XADataSource) database.dataSource());
      pool.setLocalTransactionMode(true);
      pool.setMaxPoolSize(3);
      writeTwice(FencedScene.created(database, pool), manager);
    } finally {
      pool.close();
      manager.close();
    }
  }

  private static void writeTwice(FencedScene scene, TransactionManager manager) throws Exception {
    scene.claim(5);
    for (String entry : List.of("first", "second")) {
      manager.begin();
      try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
        scene.ledger().write(connection, entry, 5);
      }
      manager.commit();
    }
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  static void readBlobs(String[] given) throws Exception {
    try (LeaderSession leader = new LeaderSession(new SharedDatabase(given))) {
      leader.outside("ALTER TABLE {} ADD content BLOB");
      leader.run("INSERT INTO {} VALUES (1, 'a'), (2, 'b')");
      String query = leader.sql("SELECT id, 'content' AS content FROM {}");
      try (ResultSet rows = leader.connection.createStatement().executeQuery(query)) {
        while (rows.next()) {
          assertThat(rows.getBlob(2).length()).isPositive();
          assertThat(Proxy.isProxyClass(rows.getBlob(2).getClass())).as("is fenced").isTrue();
        }
      }
    }
  }

  static void createLargeObjects(String[] given) throws Exception {
    try (LeaderSession leader = new LeaderSession(new SharedDatabase(given))) {
      // Unwrapped in a transaction, it would be the driver's own, which the commit checks.
      PGConnection driver = leader.connection.unwrap(PGConnection.class);
      leader.connection.setAutoCommit(false);
      for (int i = 0; i < 2; i++) {
        assertThat(driver.getLargeObjectAPI().createLO()).isPositive();
      }
      leader.connection.rollback();
    }
  }
}
