package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The table, and the statements on it that are the same in every dialect. Statements are templates
 * in which {@code {table}} stands for the table's name, and {@code {empty}} for the empty string.
 */
public final class FenceTable {
  public static final String NAME = "incumbent_fence";

  /**
   * The row that allows each election's first claim to create its own row. No claim raises it,
   * because its token space matches no election.
   */
  public static final String ANY_SCOPE = "*";

  public static final TokenSpace ANY_SPACE = new TokenSpace("*", new ElectionName("*"));

  /** The columns that {@link #record} reads, in its order. */
  public static final String COLUMNS = "scope, cluster_id, election, token, grant_id, claimed_at";

  static final String DDL =
      """
      CREATE TABLE IF NOT EXISTS {table} (
        scope      VARCHAR(255) NOT NULL PRIMARY KEY,
        cluster_id VARCHAR(255) NOT NULL,
        election   VARCHAR(255) NOT NULL,
        token      BIGINT       NOT NULL CHECK (token BETWEEN 0 AND %s),
        grant_id   VARCHAR(32)  NOT NULL,
        claimed_at TIMESTAMP WITH TIME ZONE
      )\
      """
          .formatted(FencingToken.MAX_VALUE);

  private static final String READ = "SELECT " + COLUMNS + " FROM {table} WHERE scope = ?";

  private static final String INSERT =
      "INSERT INTO {table} (scope, cluster_id, election, token, grant_id) VALUES (?, ?, ?, 0, {empty})";

  /** Raises a row of the same token space whose token is smaller. */
  public static final String RAISE =
      "UPDATE {table} SET token = ?, grant_id = ?, claimed_at = CURRENT_TIMESTAMP"
          + " WHERE scope = ? AND cluster_id = ? AND election = ? AND token < ?";

  public static void bindRaise(
      PreparedStatement raise, String scope, TokenSpace space, long token, String grant)
      throws SQLException {
    raise.setLong(1, token);
    raise.setString(2, grant);
    raise.setString(3, scope);
    raise.setString(4, space.cluster());
    raise.setString(5, space.election().value());
    raise.setLong(6, token);
  }

  /** Moves a row to another token space, with a higher token and no grant. */
  public static final String MOVE =
      "UPDATE {table} SET token = ?, grant_id = {empty}, claimed_at = CURRENT_TIMESTAMP,"
          + " cluster_id = ?, election = ?"
          + " WHERE scope = ? AND cluster_id = ? AND election = ? AND token < ?";

  private final Optional<String> quotedSchema;
  private final String qualifiedName;
  private final boolean isMysql;

  /** Under MariaDB's {@code sql_mode = EMPTY_STRING_IS_NULL}, the literal would be NULL. */
  private final String empty;

  /** A small, fixed set. Reusing the strings caches the hash by which drivers look them up. */
  private final Map<String, String> statements = new ConcurrentHashMap<>();

  /**
   * @param schema validated by {@link JdbcFenceConfig}; empty for the connection's current schema
   * @param quote the database's quote for identifiers
   */
  public FenceTable(Optional<String> schema, char quote) {
    this.quotedSchema = schema.map(name -> quote + name + quote);
    this.qualifiedName = quotedSchema.map(name -> name + "." + NAME).orElse(NAME);
    this.isMysql = quote == '`';
    this.empty = isMysql ? "SPACE(0)" : "''";
  }

  /** Fills this table's name into a template. */
  public String sql(String template) {
    return statements.computeIfAbsent(
        template, text -> text.replace("{table}", qualifiedName).replace("{empty}", empty));
  }

  /** The statement that creates the table's schema; empty if none was named. */
  public Optional<String> createSchema() {
    return quotedSchema.map(name -> "CREATE SCHEMA IF NOT EXISTS " + name);
  }

  /** Reads the committed row, without a lock. */
  public Optional<FenceRecord> read(Connection connection, String scope) throws SQLException {
    try (PreparedStatement statement = UnnamedStatements.prepare(connection, sql(READ))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? Optional.of(record(rows)) : Optional.empty();
      }
    }
  }

  /** On MySQL and MariaDB, avoids an error, which MariaDB's driver would log as a warning. */
  String ignoringDuplicates(String insert) {
    return isMysql ? insert.replace("INSERT INTO", "INSERT IGNORE INTO") : insert;
  }

  /**
   * Inserts an unclaimed row, after the {@link FenceDialect#changePrefix}.
   *
   * @return false if the row exists
   */
  public boolean insert(Connection connection, String prefix, String scope, TokenSpace space)
      throws SQLException {
    try (PreparedStatement statement =
        UnnamedStatements.prepare(connection, prefix + sql(ignoringDuplicates(INSERT)))) {
      statement.setString(1, scope);
      statement.setString(2, space.cluster());
      statement.setString(3, space.election().value());
      // The count is that of the prefix, if there is one.
      return statement.executeUpdate() > 0 || !isMysql;
    } catch (SQLException e) {
      if (!SqlStates.isDuplicate(e)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Creates an unclaimed row if the table allows it. A concurrent insert has the same effect.
   *
   * @return whether the row exists
   */
  public boolean insertIfAllowed(
      Connection connection, String prefix, String scope, TokenSpace space) throws SQLException {
    if (read(connection, ANY_SCOPE).isEmpty()) {
      return false;
    }
    var _ = insert(connection, prefix, scope, space);
    return true;
  }

  public static FenceRecord record(ResultSet row) throws SQLException {
    return new FenceRecord(
        row.getString(1),
        new TokenSpace(row.getString(2), new ElectionName(row.getString(3))),
        row.getLong(4),
        row.getString(5),
        instant(row));
  }

  /** Reads {@code claimed_at}, which is text on SQLite, MySQL and MariaDB. */
  private static Optional<Instant> instant(ResultSet row) throws SQLException {
    Object at = row.getObject(6);
    if (at == null) {
      return Optional.empty();
    }
    if (at instanceof String text) {
      return Optional.of(Instant.parse(text));
    }
    return Optional.of(row.getObject(6, OffsetDateTime.class).toInstant());
  }
}
