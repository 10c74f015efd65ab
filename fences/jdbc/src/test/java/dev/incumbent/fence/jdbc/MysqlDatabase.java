package dev.incumbent.fence.jdbc;

import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** A real MariaDB or MySQL. Started once; it ends with the JVM. */
final class MysqlDatabase implements Database {
  private static final Map<String, MysqlDatabase> STARTED = new HashMap<>();

  private final MysqlServer server;
  private final String driver;
  private final String settings;

  private MysqlDatabase(MysqlServer server, String driver) {
    this(server, driver, "");
    Runtime.getRuntime().addShutdownHook(new Thread(server::stop));
  }

  private MysqlDatabase(MysqlServer server, String driver, String settings) {
    this.server = server;
    this.driver = driver;
    this.settings = settings;
  }

  /** The same server, with further settings in the URL. */
  MysqlDatabase with(String more) {
    return new MysqlDatabase(server, driver, settings + "&" + more);
  }

  /** MariaDB, by its own driver. */
  static MysqlDatabase mariadb() {
    return once("mariadb", MysqlServer::mariadb);
  }

  /** MariaDB, by MySQL's driver. */
  static MysqlDatabase mysql() {
    return once("mysql", MysqlServer::mysql);
  }

  /** MySQL, by its own driver; skips the test where there is none. */
  static MysqlDatabase realMysql() {
    return once("MySQL's own", MysqlServer::realMysql);
  }

  private static MysqlDatabase once(String driver, Callable<MysqlServer> start) {
    synchronized (STARTED) {
      return STARTED.computeIfAbsent(driver, it -> new MysqlDatabase(start(start), it));
    }
  }

  private static MysqlServer start(Callable<MysqlServer> start) {
    try {
      return start.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  int port() {
    return server.port();
  }

  @Override
  public SqlDialect dialect() {
    return server.isMariadb() ? SqlDialect.MARIADB : SqlDialect.MYSQL;
  }

  @Override
  public Address address() {
    return address("elections");
  }

  private Address address(String database) {
    String url = server.url(server.port(), database) + settings;
    return new Address(url, MysqlServer.USER, MysqlServer.PASSWORD);
  }

  @Override
  public DataSource emptyDataSource() {
    return address("nowhere").dataSource();
  }

  @Override
  public String endSession(int session) {
    return "KILL " + Integer.toUnsignedLong(session);
  }

  @Override
  public boolean tellsWhatWasCancelled() {
    return driver.equals("mariadb");
  }

  @Override
  public String duplicateKeyState() {
    return "23000";
  }

  DataSource createDatabase(String name) throws SQLException {
    run("CREATE DATABASE " + name);
    return address(name).dataSource();
  }

  /** A user with the rights that claims and writes need; the tables must be there. */
  DataSource user(String name) throws SQLException {
    run(
        "CREATE USER IF NOT EXISTS " + name + " IDENTIFIED BY '" + name + "'",
        "GRANT SELECT, INSERT, UPDATE ON incumbent_fence TO " + name,
        "GRANT SELECT, INSERT ON ledger TO " + name);
    return dataSource(name, name);
  }

  @Override
  public List<Integer> isolationLevels() {
    return List.of(
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE);
  }

  /**
   * MariaDB tells nothing new to those who ask more often than every 100 ms. In MySQL only a
   * transaction's lock of the table surely names its session.
   */
  @Override
  public boolean isAnybodyWaitingFor(int holder) throws SQLException {
    String waits =
        server.isMariadb()
            ? "SELECT 1 FROM information_schema.INNODB_LOCK_WAITS JOIN"
                + " information_schema.INNODB_TRX ON trx_id = blocking_trx_id WHERE"
                + " trx_mysql_thread_id = ?"
            : "SELECT 1 FROM performance_schema.data_lock_waits JOIN performance_schema.data_locks"
                + " ON ENGINE_TRANSACTION_ID = BLOCKING_ENGINE_TRANSACTION_ID"
                + " JOIN performance_schema.threads USING (THREAD_ID)"
                + " WHERE LOCK_TYPE = 'TABLE' AND PROCESSLIST_ID = ?";
    try (Connection connection = dataSource().getConnection();
        PreparedStatement statement = connection.prepareStatement(waits)) {
      TimeUnit.MILLISECONDS.sleep(
          server.isMariadb() ? ThreadLocalRandom.current().nextInt(110, 220) : 0);
      statement.setLong(1, Integer.toUnsignedLong(holder));
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next();
      }
    } catch (InterruptedException e) {
      throw new SQLException(e);
    }
  }

  @Override
  public String toString() {
    return dialect() + " by the driver of " + driver;
  }
}
