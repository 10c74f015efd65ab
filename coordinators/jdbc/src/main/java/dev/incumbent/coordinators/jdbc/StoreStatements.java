package dev.incumbent.coordinators.jdbc;

import dev.incumbent.election.internal.LockNames;
import java.util.Collections;

/** The statements that are the same in all databases. */
final class StoreStatements {
  static final String COORDINATOR =
      """
      CREATE TABLE IF NOT EXISTS incumbent_coordinator (
        one SMALLINT PRIMARY KEY CHECK (one = 1),
        cluster_id VARCHAR(64) NOT NULL
      )""";

  static final String FIND_CLUSTER = "SELECT cluster_id FROM incumbent_coordinator WHERE one = 1";

  static final String NAME_CLUSTER =
      "INSERT INTO incumbent_coordinator (one, cluster_id) VALUES (1, ?)";

  static final String READ = read("''");

  static final String INSERT =
      "INSERT INTO incumbent_election (election, version, token, holder, body)"
          + " VALUES (?, ?, ?, ?, ?)";

  static final String UPDATE =
      "UPDATE incumbent_election SET version = ?, token = ?, holder = ?, body = ?"
          + " WHERE election = ? AND version = ? AND ? = ("
          + FIND_CLUSTER
          + ")";

  /** See {@link StoreDialect#list}. The lower bound allows an index scan. */
  static final String LIST =
      "SELECT election FROM incumbent_election WHERE %selection > ? AND election >= ?"
          + " AND SUBSTR(election, 1, LENGTH(CAST(? AS VARCHAR))) = ? ORDER BY election LIMIT ?";

  private StoreStatements() {}

  /**
   * The statement for {@link StoreDialect#read}.
   *
   * @param server an expression that names the server
   */
  static String read(String server) {
    return "SELECT "
        + server
        + ", version, token, holder, body, cluster_id FROM incumbent_coordinator"
        + " LEFT JOIN incumbent_election ON election = ? WHERE one = 1";
  }

  /**
   * Like {@link #read} for several elections, with the name as a seventh column. There is a row for
   * each election that has a record, or else one without a name. A larger body is NULL.
   */
  static String readAll(String server, int elections, int maxBodyBytes) {
    return ("SELECT " + server + ", version, token, holder,")
        + (" CASE WHEN OCTET_LENGTH(body) <= " + maxBodyBytes + " THEN body END,")
        + " cluster_id, election FROM incumbent_coordinator LEFT JOIN incumbent_election"
        + (" ON election IN (" + repeat("?", ", ", elections) + ") WHERE one = 1");
  }

  /**
   * The condition for held elections. The schema has no index for it, which would make each grant
   * and release more expensive. Keep its first term: the manual's optional index repeats it.
   */
  static String held(boolean locksOnly) {
    return "holder LIKE '_%' AND "
        + (locksOnly ? "holder LIKE '%" + LockNames.CANDIDATE_SUFFIX + "' AND " : "");
  }

  static String repeat(String sql, String separator, int times) {
    return String.join(separator, Collections.nCopies(times, sql));
  }
}
