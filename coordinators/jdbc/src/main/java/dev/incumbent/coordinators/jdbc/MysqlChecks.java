package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.BatchStatements.RowWrite;
import dev.incumbent.coordinators.jdbc.internal.MysqlHosts;
import dev.incumbent.coordinators.jdbc.internal.MysqlSettings;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.BackendReport.Durability;
import dev.incumbent.error.StoreDeniedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What a store checks only on MySQL and MariaDB. On other databases it accepts everything.
 * Thread-safe.
 */
final class MysqlChecks {
  /** The timeout for each other host of the URL in an inspection. */
  private static final String INSPECTION_MILLIS = "3000";

  private static final long CLUSTER_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final JdbcAddress address;
  private final boolean isMysql;

  /** The MySQL database in which the application's pool first had the tables; empty until then. */
  private final AtomicReference<String> database = new AtomicReference<>("");

  private final boolean isUtf8mb3;

  /** Whether the MySQL server could become one of several primaries, and when it last was not. */
  private volatile boolean canJoinCluster;

  private volatile long singlePrimaryNanos;

  MysqlChecks(JdbcAddress address) {
    this.address = address;
    this.isMysql = address.dialect() instanceof MysqlStoreDialect;
    this.isUtf8mb3 = isMysql && MysqlUrl.isUtf8mb3(address.url());
  }

  /** The login of a new connection has just rejected a server with several primaries. */
  void connected() {
    singlePrimaryNanos = System.nanoTime();
    canJoinCluster = isMysql;
  }

  /** A replication group keeps its connections when it becomes multi-primary. */
  void requireSinglePrimary(Connection connection) throws SQLException {
    if (canJoinCluster && System.nanoTime() - singlePrimaryNanos > CLUSTER_CHECK_NANOS) {
      try (Statement statement = connection.createStatement()) {
        canJoinCluster = MysqlSettings.read(statement).requireSinglePrimary().canJoinCluster();
        singlePrimaryNanos = System.nanoTime();
      }
    }
  }

  static boolean isMultiPrimary(SQLException e) {
    return MysqlSettings.MULTI_PRIMARY_STATE.equals(e.getSQLState());
  }

  /** Another tenant's database would otherwise look like dropped tables, which ends the client. */
  void requireSameDatabase(Connection connection) throws SQLException {
    if (!isMysql || address.pool().isEmpty()) {
      return;
    }
    String found = MysqlUrl.findDatabase(connection);
    String first = database.updateAndGet(it -> it.isEmpty() ? found : it);
    if (!first.equals(found)) {
      throw new SQLException(
          ("the pool's connection uses the database '%s', but the elections are in '%s'. Do not"
                  + " return a connection after USE or setCatalog, or give the elections a URL")
              .formatted(found, first),
          "08004");
    }
  }

  /** The server would reject the whole batch, or store another name. */
  void requireEncodable(RowWrite write) {
    if (isUtf8mb3
        && (write.election() + write.next().holder()).codePoints().anyMatch(it -> it > 0xFFFF)) {
      throw new StoreDeniedException(
          ("the name of election '%s' or of its candidate has a four-byte character, which the"
                  + " pool's character set utf8mb3 lacks. Use utf8mb4, or change the name")
              .formatted(write.election()));
    }
  }

  BackendReport withWritableHosts(BackendReport report) {
    String found =
        String.join("; ", address.hosts().map(it -> it.check(INSPECTION_MILLIS)).orElse(List.of()));
    String other = report.remedy().isEmpty() ? "" : "; " + report.detail();
    String remedy = (MysqlHosts.REMEDY + " " + report.remedy()).strip();
    return found.isEmpty()
        ? report
        : new BackendReport(Durability.AT_RISK, found + other, remedy, report.clock());
  }
}
