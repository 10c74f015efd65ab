package dev.incumbent.coordinators.jdbc.internal;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The global settings of a MySQL or MariaDB server that decide whether it can hold elections and
 * fences.
 *
 * @param values by lower-case name; a variable that the server lacks is absent
 */
public record MysqlSettings(Map<String, String> values) {
  /** The cause and the remedy if {@link #isMultiPrimary} is true. */
  public static final String MULTI_PRIMARY =
      "the server is part of a multi-primary cluster (Galera, Percona XtraDB Cluster or"
          + " multi-primary group replication), whose nodes do not share row locks. Use a cluster"
          + " with a single primary";

  /** The SQL state with which {@link #requireSinglePrimary} fails. */
  public static final String MULTI_PRIMARY_STATE = "0A001";

  private static final String GROUP_MODE = "group_replication_single_primary_mode";

  private static final String VARIABLES =
      "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'read_only', 'max_allowed_packet',"
          + " 'innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog', 'wsrep_on',"
          + " 'wsrep_provider', 'group_replication_single_primary_mode', 'innodb_read_only')";

  private static final String CLUSTER_SIZE = "wsrep_cluster_size";

  /** Reads them in one round trip, or in two from a server with a replication provider. */
  public static MysqlSettings read(Statement statement) throws SQLException {
    Map<String, String> values = new HashMap<>();
    readInto(values, statement, VARIABLES);
    if (new MysqlSettings(values).hasReplicationProvider()) {
      readInto(values, statement, "SHOW GLOBAL STATUS LIKE '" + CLUSTER_SIZE + "'");
    }
    return new MysqlSettings(values);
  }

  private static void readInto(Map<String, String> values, Statement statement, String query)
      throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        String value = rows.getString(2);
        values.put(rows.getString(1).toLowerCase(Locale.ROOT), value == null ? "" : value);
      }
    }
  }

  /** Returns false for a variable that the server lacks. */
  public boolean isOn(String name) {
    return !values.getOrDefault(name, "OFF").equals("OFF");
  }

  /**
   * Whether another node accepts writes. Percona XtraDB Cluster has no global {@code wsrep_on}, so
   * its provider and its size decide. A provider that reports no size counts as a cluster.
   */
  public boolean isMultiPrimary() {
    return isOn("wsrep_on")
        || values.getOrDefault(GROUP_MODE, "ON").equals("OFF")
        || (hasReplicationProvider() && !values.getOrDefault(CLUSTER_SIZE, "").matches("[01]"));
  }

  /** Returns these settings, unless {@link #isMultiPrimary} is true. */
  public MysqlSettings requireSinglePrimary() throws SQLException {
    if (isMultiPrimary()) {
      throw new SQLException(MULTI_PRIMARY, MULTI_PRIMARY_STATE);
    }
    return this;
  }

  /**
   * Whether other primaries can join this one, now or after its restart. That includes a Percona
   * node that runs without its provider, and a replication group, which can change its mode online.
   */
  public boolean canJoinCluster() {
    return hasReplicationProvider()
        || values.containsKey(GROUP_MODE)
        || (values.containsKey("wsrep_provider") && !values.containsKey("wsrep_on"));
  }

  private boolean hasReplicationProvider() {
    String provider = values.getOrDefault("wsrep_provider", "");
    return !provider.isEmpty() && !provider.equalsIgnoreCase("none");
  }
}
