package dev.incumbent.lab.harness;

import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.TokenSpace;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/**
 * A database counter protected by the JDBC fence, with one row per increment. The counter's row
 * stays locked until the commit, so its values give the commit order.
 *
 * <p>Thread-safe if the data source is.
 */
public final class LedgerTable {
  /** The name of this store in the history. */
  public static final String STORAGE = "sql";

  private final DataSource dataSource;
  private final JdbcFence fence;

  /** Creates a ledger whose fence has the given scope, without connecting to the database. */
  public LedgerTable(DataSource dataSource, String scope) {
    this.dataSource = dataSource;
    this.fence = JdbcFence.of(dataSource, scope, STORAGE);
  }

  /** Creates a ledger that opens a new {@link DriverManager} connection for each use. */
  public static LedgerTable at(String url, String scope) {
    DataSource driver =
        (DataSource)
            Proxy.newProxyInstance(
                LedgerTable.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, method, _) -> {
                  if (!method.getName().equals("getConnection")) {
                    throw new UnsupportedOperationException(method.getName());
                  }
                  return DriverManager.getConnection(url);
                });
    return new LedgerTable(driver, scope);
  }

  public JdbcFence fence() {
    return fence;
  }

  /** Creates the tables and the fence's row. */
  public void create(TokenSpace space) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE counter (n BIGINT NOT NULL)");
      statement.execute("INSERT INTO counter VALUES (0)");
      statement.execute(
          "CREATE TABLE increment"
              + " (n BIGINT NOT NULL, token BIGINT NOT NULL, label VARCHAR(100) NOT NULL)");
    }
    fence.create();
    var _ = fence.createScope(space);
  }

  /** Opens a connection without auto-commit. The caller ends the transaction. */
  public Connection open() throws SQLException {
    Connection connection = dataSource.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  /** Increments the counter in a transaction that has already passed the fence's check. */
  public static void increment(Connection connection, long token, String label)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO increment SELECT n, ?, ? FROM counter")) {
      statement.executeUpdate("UPDATE counter SET n = n + 1");
      insert.setLong(1, token);
      insert.setString(2, label);
      insert.executeUpdate();
    }
  }

  /** Receives each increment. */
  @FunctionalInterface
  public interface Increments {
    void accept(long position, long token, String label);
  }

  /** Reads every committed increment, in commit order. */
  public void read(Increments increments) throws SQLException {
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT n, token, label FROM increment ORDER BY n")) {
      while (rows.next()) {
        increments.accept(rows.getLong(1), rows.getLong(2), rows.getString(3));
      }
    }
  }
}
