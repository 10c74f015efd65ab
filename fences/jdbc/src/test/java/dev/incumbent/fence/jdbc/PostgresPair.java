package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.Pgpool;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/**
 * A primary that waits at each commit for its synchronous standby, which can be away. Its clients
 * have silenced warnings.
 */
final class PostgresPair implements Database {
  private static final String STANDBY = "second";

  private final PostgresServer primary;
  private final PostgresServer standby;
  private boolean isStandbyThere = true;

  PostgresPair() throws Exception {
    primary =
        PostgresServer.begin(
            List.of(
                "synchronous_standby_names=" + STANDBY,
                "synchronous_commit=on",
                "wal_level=logical",
                "client_min_messages=error"));
    standby = primary.standby(STANDBY);
  }

  /** In good order: it lets go of the commits that wait. */
  void restartPrimary() throws Exception {
    primary.stop();
    primary.start();
  }

  void cutStandbyOff() throws Exception {
    if (isStandbyThere) {
      standby.stop();
      isStandbyThere = false;
    }
  }

  void bringStandbyBack() throws Exception {
    if (!isStandbyThere) {
      standby.start();
      isStandbyThere = true;
    }
  }

  /** Returns the promoted standby. The former primary keeps running. */
  DataSource promote() throws SQLException {
    DataSource promoted = new Address(standby.url(), "postgres", "").dataSource();
    try (Connection connection = promoted.getConnection()) {
      UnnamedStatements.execute(connection, "SELECT pg_promote()");
    }
    return promoted;
  }

  /** A URL that lists the standby before the primary. */
  String urlOfBoth() {
    return "jdbc:postgresql://127.0.0.1:%s,127.0.0.1:%s/postgres"
        .formatted(standby.port(), primary.port());
  }

  Pgpool startPgpool(Path directory) throws IOException {
    return Pgpool.balancing(primary, standby, directory);
  }

  DataSource standby() {
    return new Address(standby.url(), "postgres", "").dataSource();
  }

  /** What the standby has of a fence's row. */
  FenceRecord onStandby(String scope) throws SQLException {
    DataSource there = new Address(standby.url(), "postgres", "").dataSource();
    return JdbcFence.of(there, scope, "ledger").findRecord().orElseThrow();
  }

  /** Whether a commit waits for the standby. */
  boolean isAnybodyWaiting() throws SQLException {
    return ask("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") > 0;
  }

  /** Cancels each such wait, as an operator or a time limit does; how many there were. */
  int cancelWaits() throws SQLException {
    return ask(
        "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
  }

  private int ask(String query) throws SQLException {
    try (Connection connection = dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getInt(1);
    }
  }

  @Override
  public SqlDialect dialect() {
    return SqlDialect.POSTGRESQL;
  }

  @Override
  public Address address() {
    return new Address(
        "jdbc:postgresql://127.0.0.1:" + primary.port() + "/postgres", "postgres", "");
  }

  @Override
  public DataSource emptyDataSource() {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Integer> isolationLevels() {
    return List.of(Connection.TRANSACTION_READ_COMMITTED);
  }

  void stop() throws Exception {
    cutStandbyOff();
    primary.stop();
  }

  @Override
  public String toString() {
    return "PostgreSQL with a standby";
  }
}
