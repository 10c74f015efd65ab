package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.JointClaims;
import dev.incumbent.coordinators.jdbc.internal.JointClaims.Offer;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceQueue;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.dialects.PostgresFenceDialect;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The fence's side of {@link JointClaims}, on PostgreSQL. One data source can lead to several
 * tables, so a receipt counts only on a connection whose own claim would change the same table.
 *
 * <p>Without a matching receipt, the fence claims as usual. The check of a write never uses a
 * receipt, so S-3 does not depend on one.
 *
 * <p>Threads: thread-safe.
 *
 * <p>A joint claim skips locked rows, and terminates no session. After an unknown outcome there is
 * no receipt, so the usual claim finds its own token and confirms its durability.
 *
 * <p>Jobs share one offer, so that a replica's first run of a job benefits too. Their fences may be
 * in different tables, which is why only a lock's first write inserts a row. A job's grant can
 * raise its election's row in the table of another {@code Jobs} in the process, whose fence has the
 * same name, if that election has claimed that table before.
 */
public final class ClaimReceipts {
  /** The server, database and table. NULL where a claim could stall or roll back its batch. */
  private static final String TABLE_ID =
      """
      (SELECT concat_ws('/', %s, d.oid, c.oid) FROM pg_class c, pg_database d
        WHERE c.oid = '{table}'::regclass AND datname = current_database() AND relkind = 'r'
          AND NOT relhastriggers AND NOT relhasrules AND has_table_privilege(c.oid, 'INSERT')
          AND current_setting('transaction_isolation') = 'read committed')\
      """
          .formatted(PostgresFenceDialect.START_TIME);

  private static final String IDENTIFY =
      "SELECT COALESCE(%s, ''), count(*) = 1 FROM pg_class WHERE relname = '%s'"
          .formatted(TABLE_ID, FenceTable.NAME);

  /** {@link FenceDialect#raiseIfFree} for several rows. */
  private static final String RAISE =
      """
      UPDATE {table} SET token = g.token, grant_id = g.grant_id, claimed_at = CURRENT_TIMESTAMP
        FROM grants g, LATERAL (
          SELECT CASE WHEN pg_try_advisory_xact_lock(%s) THEN scope END AS free FROM {table} f
           WHERE scope = g.name AND cluster_id = g.cluster AND election = g.name
             AND f.token < g.token FOR NO KEY UPDATE SKIP LOCKED) l
       WHERE %s = '{id}' AND scope = ANY (ARRAY[l.free]) RETURNING scope, %s\
      """
          .formatted(FenceQueue.KEY, TABLE_ID, PostgresFenceDialect.SYNCHRONOUS);

  /** {@link FenceTable#insertIfAllowed} for several rows, which start out claimed. */
  private static final String INSERT =
      """
      INSERT INTO {table} (%s) SELECT name, cluster, name, token, grant_id, CURRENT_TIMESTAMP
        FROM grants WHERE %s = '{id}' AND EXISTS (SELECT FROM {table} WHERE scope = '%s')
          ON CONFLICT DO NOTHING RETURNING scope, %s\
      """
          .formatted(
              FenceTable.COLUMNS, TABLE_ID, FenceTable.ANY_SCOPE, PostgresFenceDialect.SYNCHRONOUS);

  private final JdbcFenceConfig config;
  private final JointClaims joint;

  /** The table of each driver connection on which no {@code search_path} can select another. */
  private volatile Map<Connection, String> tables = newTables();

  private volatile Offer offer = new Offer("", "", "", "");
  private volatile long refreshNanos = System.nanoTime();

  public ClaimReceipts(JdbcFenceConfig config) {
    this.config = config;
    this.joint = JointClaims.of(config.claims());
  }

  /** Whether the grant has claimed the known table of this driver connection. Does not block. */
  public boolean isKnownClaimed(Connection physical, Claim claim) {
    String id = tables.getOrDefault(physical, "");
    return !id.isEmpty() && joint.take(claim, id::equals).isPresent();
  }

  /** Whether the grant has claimed this connection's table. Offers that table to later grants. */
  boolean isClaimed(Connection connection, FenceTable table, Claim claim) throws SQLException {
    Connection physical = DriverConnections.physical(connection);
    if (isKnownClaimed(physical, claim)) {
      return true;
    }
    String claimed = joint.take(claim, _ -> true).orElse(null);
    if (claimed == null) {
      return false;
    }
    String id = "";
    if (!claimed.isEmpty() || System.nanoTime() - refreshNanos >= 0) {
      id = identify(connection, physical, table);
      String raise = table.sql(RAISE).replace("{id}", id);
      offer = new Offer(config.name(), id, raise, table.sql(INSERT).replace("{id}", id));
      refreshNanos = System.nanoTime() + JointClaims.RETRY_NANOS;
    }
    joint.offer(claim.space(), offer);
    return !id.isEmpty() && id.equals(claimed);
  }

  /**
   * Called after a rejected write, whose cause may be a table that was created since. It takes no
   * lock, because a protocol thread must not wait behind a writer's virtual thread.
   */
  public void forgetTables() {
    tables = newTables();
  }

  private static Map<Connection, String> newTables() {
    return Collections.synchronizedMap(new WeakHashMap<>());
  }

  private String identify(Connection connection, Connection physical, FenceTable table)
      throws SQLException {
    tables.remove(physical);
    try (var statement = UnnamedStatements.create(connection);
        var row = statement.executeQuery(table.sql(IDENTIFY))) {
      row.next();
      if (row.getBoolean(2) || config.schema().isPresent()) {
        tables.put(physical, row.getString(1));
      }
      return row.getString(1);
    } catch (SQLException e) {
      if (SqlStates.isConnectionLost(e)) {
        throw e;
      }
      return ""; // The ordinary claim follows, and reports any error that affects it.
    }
  }
}
