package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.BlockingSession;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Set;

/** Finds and terminates the PostgreSQL sessions that block a claim. */
final class PostgresHolders {
  /**
   * A blocked claim waits for the scope's {@link FenceQueue}, for the transaction that locked the
   * row, or for an earlier waiter's tuple lock. The chain of earlier waiters is followed to its
   * end. A prepared transaction has process id 0 and cannot be terminated. A session without a lock
   * on this table is never a holder. The format arguments select the claim's session, and the
   * sessions to spare.
   *
   * <p>Each holder is checked again just before it is terminated, in case it now serves another
   * scope.
   *
   * <p>A holder that also queues has locked the row first, as users' scripts and outdated triggers
   * can. The row shows only one such holder at a time, and they can reconnect faster, so all queued
   * writers are ended with it. Otherwise the claim could starve.
   */
  private static final String END_HOLDERS_OF =
      """
      WITH RECURSIVE fence AS MATERIALIZED (
        SELECT CAST(? AS integer) AS claim, tableoid AS relation, {key} AS key
          FROM {table} WHERE scope = ? AND token < ?
      ), lock AS MATERIALIZED (
        SELECT COALESCE(pid, 0) AS pid, locktype, mode, granted FROM fence, pg_locks
         WHERE locktype = 'transactionid' AND NOT granted OR pg_locks.relation = fence.relation
            OR locktype = 'advisory' AND objsubid = 1 AND classid::int8 << 32 | objid::int8 = key
      ), chain(pid, waiter, is_holder) AS (
        %s
        UNION
        SELECT blocking.pid, chain.pid, wanted.locktype = 'transactionid'
               OR wanted.locktype = 'advisory' AND blocking.pid = ANY (ARRAY(
                 SELECT pid FROM lock WHERE locktype = 'advisory' AND granted AND (mode = 'ShareLock'
                   OR pid NOT IN (SELECT pid FROM lock WHERE NOT granted))))
          FROM chain JOIN lock AS wanted USING (pid),
               unnest(pg_blocking_pids(wanted.pid)) AS blocking(pid)
         WHERE NOT is_holder AND NOT wanted.granted AND wanted.locktype <> 'relation'
      ), holder AS MATERIALIZED (
        SELECT DISTINCT ON (pid) pid, waiter FROM chain, fence
         WHERE is_holder AND %s
           AND pid = ANY (ARRAY(SELECT pid FROM lock WHERE granted))
      ), queued AS (
        SELECT pid FROM lock WHERE locktype = 'advisory' AND mode = 'ShareLock' AND NOT granted
      )
      SELECT pid, CASE WHEN pid <> 0 THEN pg_terminate_backend(pid) END FROM holder
       WHERE pid = ANY (pg_blocking_pids(waiter))
      UNION ALL
      SELECT pid, pg_terminate_backend(pid) FROM queued
       WHERE (SELECT min(waiter) FROM holder JOIN queued USING (pid)) = ANY (pg_blocking_pids(pid))
         AND pid NOT IN (SELECT pid FROM holder)\
      """
          .replace("{key}", FenceQueue.KEY);

  private static final String END_HOLDERS =
      END_HOLDERS_OF.formatted(
          "SELECT claim, 0, false FROM fence WHERE claim IN (SELECT pid FROM lock WHERE granted)",
          "pid NOT IN (claim, pg_backend_pid())");

  /**
   * Behind a pooler the claim's session is unknown, so the chain starts at every claim in the
   * scope's queue, and spares them all. A copy of the database has the same key.
   */
  private static final String END_HOLDERS_IF_POOLED =
      END_HOLDERS_OF.formatted(
          "SELECT pid, 0, false FROM lock JOIN pg_stat_activity USING (pid)"
              + " WHERE locktype = 'advisory' AND mode = 'ExclusiveLock'"
              + " AND datname = current_database()",
          "pid <> pg_backend_pid() AND pid NOT IN (SELECT pid FROM chain WHERE waiter = 0)");

  private PostgresHolders() {}

  /** See {@link FenceDialect#endHolders}. */
  static Set<BlockingSession> end(
      Connection connection, FenceTable table, int waiting, String scope, long token)
      throws SQLException {
    Set<BlockingSession> found = new LinkedHashSet<>();
    try (PreparedStatement statement =
        UnnamedStatements.prepare(
            connection, table.sql(waiting == 0 ? END_HOLDERS_IF_POOLED : END_HOLDERS))) {
      statement.setInt(1, waiting);
      statement.setString(2, scope);
      statement.setLong(3, token);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          found.add(holder(rows.getInt(1), rows.getBoolean(2)));
        }
      }
    }
    return found;
  }

  private static BlockingSession holder(int pid, boolean ended) {
    return pid == 0
        ? new BlockingSession("prepared transaction (see pg_prepared_xacts)", false)
        : new BlockingSession("process " + pid, ended);
  }
}
