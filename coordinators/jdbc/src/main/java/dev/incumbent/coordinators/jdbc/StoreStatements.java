package dev.incumbent.coordinators.jdbc;

import java.util.Collections;

/** The statements that are the same in all databases. */
final class StoreStatements {
  static final String COORDINATOR =
      """
      CREATE TABLE IF NOT EXISTS incumbent_coordinator (
        one SMALLINT PRIMARY KEY CHECK (one = 1),
        cluster_id VARCHAR(64) NOT NULL
      )\
      """;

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

  /** No election has this name, so the query reads no row, whenever it was planned. */
  static final String PING = "SELECT election FROM incumbent_election WHERE election = ''";

  /** A parameter as the literal part of a pattern, for {@code LIKE … ESCAPE '!'}. */
  static final String ESCAPED = "REPLACE(REPLACE(REPLACE(?, '!', '!!'), '%', '!%'), '_', '!_')";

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

  static String repeat(String sql, String separator, int times) {
    return String.join(separator, Collections.nCopies(times, sql));
  }
}
