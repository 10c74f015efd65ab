package dev.incumbent.coordinators.jdbc;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The statements with which {@link PostgresBatches} writes, for one row or for several. Both forms
 * have the same conditions, parameters and results. They differ only in {@code w}, the table of the
 * writes. A single row is inlined as parameters, which saves the server its tuple stores and their
 * scans.
 *
 * <p>Source: PostgreSQL's "Data-Modifying Statements in WITH" and "The Locking Clause".
 */
record PostgresWrites(WriteSql update, WriteSql insert) {
  /** A statement, in the parts between which a fence's claim goes. */
  record WriteSql(String write, String grants, String results) {
    String withoutClaim() {
      return write + " SELECT '{}'::text," + results;
    }

    String withClaim(String claim) {
      return write + grants + " claimed AS (" + claim + ")" + CLAIMED + results;
    }
  }

  private static final String COLUMNS =
      "w(name, expected, version, token, holder, body, server, quiet, grant_id, n)";

  private static final List<String> ARRAYS =
      List.of("text", "int8", "int8", "int8", "text", "bytea", "text", "int4", "text");

  private static final String IS_THERE = " server IN ('', " + PostgresStoreDialect.SERVER + ")";

  /**
   * Whether a write's server and cluster id match. The last parameter is the lock timeout. It is
   * not part of {@code w}, because the planner does not inline a query with a volatile function.
   */
  private static final String IS_ALLOWED =
      IS_THERE
          // With stringtype=unspecified, a plain string makes the driver commit between two parts.
          + (" AND (?::text[])[1] = (" + StoreStatements.FIND_CLUSTER + ")")
          + " AND set_config('lock_timeout', ?::text, true) <> ''";

  /** The writes that have succeeded and have a grant id. */
  private static final String GRANTS =
      (", grants AS (SELECT *, (" + StoreStatements.FIND_CLUSTER + ") AS cluster FROM w")
          + " WHERE grant_id <> '' AND name = ANY (ARRAY(SELECT election FROM done))),";

  private static final String CLAIMED =
      " SELECT ARRAY(SELECT n FROM w WHERE name = ANY (ARRAY(SELECT scope FROM claimed)))::text,";

  private static final String TOLD_UNLESS =
      PostgresStoreDialect.DURABLY
          + (", CASE WHEN NOT (%s) THEN pg_notify('" + PostgresStoreDialect.CHANNEL + "',")
          + " election) END";

  /** It goes by {@code ctid}, because each lookup by name walks the row's dead versions. */
  private static final String UPDATE =
      " free AS MATERIALIZED (SELECT w.*, l.place FROM w,"
          + " LATERAL (SELECT ctid AS place FROM incumbent_election e"
          + " WHERE e.election = w.name AND e.version = w.expected"
          + (" FOR NO KEY UPDATE SKIP LOCKED) l WHERE" + IS_ALLOWED + "),")
          + " done AS (UPDATE incumbent_election e SET version = f.version, token = f.token,"
          + " holder = f.holder, body = f.body FROM free f"
          + " WHERE e.ctid = f.place AND e.version = f.expected"
          // A ctid is unique only within a partition. This form of the test uses no index.
          + " AND e.election IS NOT DISTINCT FROM f.name"
          + (TOLD_UNLESS.formatted("f.quiet > 0") + ", f.n, election)");

  /** A row that has the expected version in the snapshot, and was not changed, was locked. */
  private static final String UPDATED =
      " ARRAY(SELECT n FROM done)::text, ARRAY(SELECT n FROM w"
          + (" WHERE n <> ALL (ARRAY(SELECT n FROM done)) AND" + IS_THERE + " AND expected =")
          + " (SELECT version FROM incumbent_election e WHERE e.election = w.name))::text,"
          + (" (" + StoreStatements.FIND_CLUSTER + ")");

  private static final String INSERT =
      " done AS (INSERT INTO incumbent_election (election, version, token, holder, body)"
          + (" SELECT name, version, token, holder, body FROM w WHERE" + IS_ALLOWED)
          + " AND (SELECT 1 FROM incumbent_election e WHERE e.election = w.name) IS NULL"
          + " ORDER BY n ON CONFLICT (election) DO NOTHING"
          + TOLD_UNLESS.formatted("election = ANY (ARRAY(SELECT name FROM w WHERE quiet > 0))")
          + ", election)";

  /**
   * An insert cannot skip another's uncommitted row, so it waits only briefly. The commit then gets
   * the usual lock timeout, because it queues for the lock of {@code NOTIFY}.
   */
  private static final String INSERTED =
      " ARRAY(SELECT n FROM w WHERE name = ANY (ARRAY(SELECT election FROM done)))::text,"
          + (" '{}'::text, (" + StoreStatements.FIND_CLUSTER + "),")
          + " (SELECT set_config('lock_timeout', ?::text, true) || count(*) FROM done)";

  static PostgresWrites ofOneRow(PostgresSchema schema) {
    return of(schema, "NOT MATERIALIZED", "(SELECT " + parameters("(?::%s[])[1]") + ", 1)");
  }

  static PostgresWrites ofSeveralRows(PostgresSchema schema) {
    return of(schema, "MATERIALIZED", "unnest(" + parameters("?::%s[]") + ") WITH ORDINALITY");
  }

  private static String parameters(String format) {
    return ARRAYS.stream().map(format::formatted).collect(Collectors.joining(", "));
  }

  private static PostgresWrites of(PostgresSchema schema, String materialized, String rows) {
    String writes = "WITH w AS %s (SELECT * FROM %s AS %s),".formatted(materialized, rows, COLUMNS);
    String grants = schema.qualify(GRANTS);
    return new PostgresWrites(
        new WriteSql(schema.qualify(writes + UPDATE), grants, schema.qualify(UPDATED)),
        new WriteSql(schema.qualify(writes + INSERT), grants, schema.qualify(INSERTED)));
  }
}
