package dev.incumbent.fence.jdbc.internal.datasource;

import javax.sql.DataSource;

/**
 * What the connections of one fenced data source share.
 *
 * <p>Threads: thread-safe.
 */
public record DataSourceState(
    ElectionRows rows,
    JtaTaskChecks jtaTasks,
    JtaWrites jtaWrites,
    ThreadTransactions transactions) {
  public DataSourceState(ElectionRows rows, DataSource pool) {
    this(rows, new JtaTaskChecks(pool, rows), new JtaWrites(pool), new ThreadTransactions());
  }
}
