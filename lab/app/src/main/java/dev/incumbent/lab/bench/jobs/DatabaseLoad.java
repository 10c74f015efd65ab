package dev.incumbent.lab.bench.jobs;

/**
 * Counters of a PostgreSQL server.
 *
 * @param statements including BEGIN and COMMIT
 * @param commits transactions that wrote or locked a row, including those that rolled back
 */
public record DatabaseLoad(double statements, double commits, double walBytes) {
  /** A query for the counter of {@link #commits}. */
  public static final String COMMITS = "SELECT txid_snapshot_xmax(txid_current_snapshot())";

  /** A query for the counter of {@link #walBytes}. */
  public static final String WAL_BYTES = "SELECT pg_current_wal_insert_lsn() - '0/0'";

  /** The increase since {@code before}, divided by a number of runs or seconds. */
  public DatabaseLoad since(DatabaseLoad before, double per) {
    return new DatabaseLoad(
        (statements - before.statements) / per,
        (commits - before.commits) / per,
        (walBytes - before.walBytes) / per);
  }
}
