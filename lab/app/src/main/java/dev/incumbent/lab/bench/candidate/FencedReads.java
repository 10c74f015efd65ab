package dev.incumbent.lab.bench.candidate;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Measures the client's CPU time for a transaction that reads 1,000 rows of ten columns, from
 * HikariCP and from a {@link FencedDataSource} around it.
 */
final class FencedReads {
  private static final int ROWS = 1_000;
  private static final String QUERY =
      "SELECT n, n, n, n, n, 'a' || n, 'b' || n, 'c' || n, 'd' || n, 'e' || n"
          + " FROM generate_series(1, ?) n";
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final HikariDataSource pool = new HikariDataSource();
  private final FencedDataSource fenced;

  /** Keeps the compiler from eliminating the reads. */
  long checksum;

  /** The totals of equally many transactions. */
  record CpuTimes(long poolNanos, long withoutLeadershipNanos, long leaderNanos) {}

  /** Does not connect yet. The pool lasts as long as the process. */
  FencedReads(DataSource driver) {
    pool.setDataSource(driver);
    pool.setMaximumPoolSize(1);
    fenced = FencedDataSource.builder(pool).name("reads").claimsThrough(driver).build();
  }

  FencedDataSource dataSource() {
    return fenced;
  }

  /** Alternates the three kinds until the time is up. The thread must have no leadership. */
  CpuTimes compare(Leadership leadership, long millis) {
    long end = System.nanoTime() + millis * 1_000_000;
    CpuTimes sum = new CpuTimes(0, 0, 0);
    try {
      do {
        sum =
            new CpuTimes(
                sum.poolNanos() + time(pool),
                sum.withoutLeadershipNanos() + time(fenced),
                sum.leaderNanos() + CurrentLeadership.call(leadership, () -> time(fenced)));
      } while (System.nanoTime() < end);
    } catch (Exception e) {
      throw new IllegalStateException("the rows cannot be read", e);
    }
    return sum;
  }

  private long time(DataSource source) throws SQLException {
    long startNanos = THREADS.getCurrentThreadCpuTime();
    for (int i = 0; i < 10; i++) {
      try (Connection connection = source.getConnection()) {
        connection.setAutoCommit(false);
        read(connection);
        connection.commit();
      }
    }
    return THREADS.getCurrentThreadCpuTime() - startNanos;
  }

  private void read(Connection connection) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(QUERY)) {
      query.setInt(1, ROWS);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          for (int column = 1; column <= 5; column++) {
            checksum += rows.getInt(column) + rows.getString(column + 5).length();
          }
        }
      }
    }
  }
}
