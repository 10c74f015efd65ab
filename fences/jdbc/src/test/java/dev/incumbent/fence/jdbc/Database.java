package dev.incumbent.fence.jdbc;

import com.mysql.cj.jdbc.MysqlDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.sqlite.SQLiteDataSource;

/** A real database server that the tests of this JVM share. Its data sources do not pool. */
interface Database {
  SqlDialect dialect();

  /** What another process needs to connect as the same user. */
  Address address();

  /** As a user who may do everything. */
  default DataSource dataSource() {
    return address().dataSource();
  }

  default DataSource dataSource(String user, String password) {
    return new Address(address().url(), user, password).dataSource();
  }

  /** A new pool, which opens connections on demand. */
  default HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(dataSource());
    pool.setMinimumIdle(0);
    pool.setInitializationFailTimeout(-1);
    return pool;
  }

  /** A place without any table. */
  DataSource emptyDataSource();

  /** A place where there is nothing. */
  default DataSource unreachableDataSource() {
    return new Address(address().url().replaceFirst("127.0.0.1:\\d+", "127.0.0.1:1"), "x", "x")
        .dataSource();
  }

  /** Tells the server to end a session, where there is a server. */
  default String endSession(int session) {
    throw new AssertionError(this + " has no sessions");
  }

  /** Whether a cancelled statement's answer tells that it did nothing. */
  default boolean tellsWhatWasCancelled() {
    return true;
  }

  /** What it says of a row that is there already. */
  default String duplicateKeyState() {
    return "23505";
  }

  /** JDBC's numbers of the isolation levels that it really has. */
  List<Integer> isolationLevels();

  default int sessionId(Connection session) throws SQLException {
    return idOf(session);
  }

  /** MySQL's id is an unsigned 32-bit number, and SQLite has none. */
  static int idOf(Connection session) throws SQLException {
    String query =
        switch (SqlDialect.of(session)) {
          case POSTGRESQL -> "SELECT pg_backend_pid()";
          case MYSQL, MARIADB -> "SELECT CONNECTION_ID()";
          case H2 -> "SELECT SESSION_ID()";
          case SQLITE -> "SELECT 0";
        };
    return Integer.parseUnsignedInt(UnnamedStatements.column(session, query).getFirst());
  }

  /** Whether a session waits for what the one of this id has locked, where the database tells. */
  default boolean isAnybodyWaitingFor(int holder) throws SQLException {
    throw new AssertionError(this + " does not tell who waits");
  }

  /** Runs statements, each by itself. */
  default void run(String... statements) throws SQLException {
    try (Connection connection = dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Where it listens. */
  record Address(String url, String user, String password) {
    DataSource dataSource() {
      if (url.startsWith("jdbc:h2:")) {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL(url);
        h2.setUser(user);
        h2.setPassword(password);
        return h2;
      }
      if (url.startsWith("jdbc:sqlite:")) {
        SQLiteDataSource sqlite = new SQLiteDataSource();
        sqlite.setUrl(url);
        return sqlite;
      }
      if (url.startsWith("jdbc:mysql:")) {
        return mysql();
      }
      if (url.startsWith("jdbc:mariadb:")) {
        return mariadb();
      }
      PGSimpleDataSource postgres = new PGSimpleDataSource();
      postgres.setUrl(url);
      postgres.setUser(user);
      postgres.setPassword(password);
      return postgres;
    }

    /** The driver rolls back before it closes, and fails if the session was ended. */
    private DataSource mysql() {
      MysqlDataSource mysql = new MysqlDataSource();
      mysql.setURL(url);
      mysql.setUser(user);
      mysql.setPassword(password);
      return new DataSourceAround(mysql) {
        @Override
        Connection changed(Connection connection) {
          return ConnectionAround.replacing("close", connection, Address::closeQuietly);
        }
      };
    }

    private static @Nullable Object closeQuietly(Connection connection) {
      try {
        connection.close();
      } catch (SQLException e) {
        System.getLogger(Address.class.getName()).log(System.Logger.Level.DEBUG, "closed", e);
      }
      return null;
    }

    private DataSource mariadb() {
      try {
        MariaDbDataSource mariadb = new MariaDbDataSource(url);
        mariadb.setUser(user);
        mariadb.setPassword(password);
        return mariadb;
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
