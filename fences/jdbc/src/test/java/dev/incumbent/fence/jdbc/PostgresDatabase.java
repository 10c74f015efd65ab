package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** A real PostgreSQL. Started once; it ends with the JVM. */
final class PostgresDatabase implements Database {
  private static Optional<PostgresDatabase> started = Optional.empty();

  private final PostgresServer server;

  private PostgresDatabase(PostgresServer server) {
    this.server = server;
  }

  static synchronized PostgresDatabase require() {
    if (started.isEmpty()) {
      PostgresDatabase database = new PostgresDatabase(start());
      try {
        // Before any test creates one in another schema.
        JdbcFence.of(database.dataSource(), "any", "any").create();
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
      started = Optional.of(database);
    }
    return started.orElseThrow();
  }

  private static PostgresServer start() {
    try {
      // Nobody restarts it.
      return PostgresServer.begin(List.of("max_prepared_transactions=2", "fsync=off"));
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public SqlDialect dialect() {
    return SqlDialect.POSTGRESQL;
  }

  @Override
  public Address address() {
    return address(port(), "");
  }

  private static Address address(int port, String settings) {
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres" + settings;
    return new Address(url, "postgres", "postgres");
  }

  int port() {
    return server.port();
  }

  /**
   * The way to it through a pooler.
   *
   * @param settings the driver's, as they end a URL
   */
  static DataSource behind(PgBouncer pooler, String settings) {
    return address(pooler.port(), settings).dataSource();
  }

  @Override
  public DataSource emptyDataSource() {
    String url = address().url() + "?currentSchema=nowhere";
    return new Address(url, address().user(), "").dataSource();
  }

  @Override
  public String endSession(int session) {
    return "SELECT pg_terminate_backend(" + session + ")";
  }

  boolean hasSession(int session) throws SQLException {
    try (Connection connection = dataSource().getConnection()) {
      return UnnamedStatements.isTrue(
          connection, "SELECT true FROM pg_stat_activity WHERE pid = " + session);
    }
  }

  DataSource createDatabase(String name) throws SQLException {
    run("CREATE DATABASE " + name);
    String url = "jdbc:postgresql://127.0.0.1:" + port() + "/" + name;
    return new Address(url, "postgres", "postgres").dataSource();
  }

  /** A role with the rights that claims and writes need; the tables must be there. */
  synchronized DataSource user(String name) throws SQLException {
    run(
        "DO $$ BEGIN CREATE ROLE "
            + name
            + " LOGIN; EXCEPTION WHEN duplicate_object THEN NULL; END $$",
        "GRANT SELECT, INSERT, UPDATE ON incumbent_fence TO " + name,
        "GRANT SELECT, INSERT ON ledger TO " + name);
    return dataSource(name, "");
  }

  @Override
  public List<Integer> isolationLevels() {
    return List.of(
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE);
  }

  @Override
  public boolean isAnybodyWaitingFor(int holder) throws SQLException {
    try (Connection connection = dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND "
                    + holder
                    + " = ANY(pg_blocking_pids(pid))")) {
      return rows.next();
    }
  }

  @Override
  public String toString() {
    return "PostgreSQL";
  }
}
