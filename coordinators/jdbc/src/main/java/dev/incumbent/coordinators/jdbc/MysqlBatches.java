package dev.incumbent.coordinators.jdbc;

import static dev.incumbent.coordinators.jdbc.StoreStatements.repeat;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The batches of MySQL and MariaDB. Their updates can neither skip locked rows nor name the rows
 * that they changed, so a locking read first screens out those that are locked or have another
 * version. The read is a separate transaction, so the write repeats every condition. If the write
 * changes only some of its rows, a second read finds out which.
 *
 * <p>Source: MySQL's "Locking Reads" and "Locks Set by Different SQL Statements in InnoDB";
 * MariaDB's "Comment Syntax".
 *
 * <p>A row that is locked between the read and the update delays that one batch until the lock
 * timeout.
 */
final class MysqlBatches implements BatchStatements {
  static final MysqlBatches INSTANCE = new MysqlBatches();

  /** A scan of the table would lock every row, and the optimizer prefers one if it is small. */
  private static final String BY_KEY = "incumbent_election FORCE INDEX (PRIMARY)";

  /** Each server runs only its own comment. MariaDB before 10.6 cannot skip, and runs neither. */
  private static final String SKIPPING =
      " /*!80001 FOR UPDATE SKIP LOCKED */ /*M!100600 FOR UPDATE SKIP LOCKED */";

  private static final String CLUSTER = "(" + StoreStatements.FIND_CLUSTER + ")";

  private static final List<Function<RowWrite, Object>> COLUMNS =
      List.of(
          it -> it.next().token(),
          it -> it.next().holder(),
          it -> it.next().body().toArray(),
          it -> it.next().version());

  private MysqlBatches() {}

  @Override
  public String read(int elections, int maxBodyBytes) {
    return StoreStatements.readAll(MysqlStoreDialect.SERVER, elections, maxBodyBytes);
  }

  /** A row that the read omits is locked or missing; a single write then finds out which. */
  @Override
  public List<RowOutcome> screen(BatchContext context, List<RowWrite> writes) throws SQLException {
    List<Optional<Long>> versions = versions(context, writes, SKIPPING);
    List<RowOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      long expected = writes.get(i).ifVersion();
      outcomes.add(
          versions
              .get(i)
              .map(it -> it == expected ? RowOutcome.UNKNOWN : RowOutcome.CONFLICT)
              .orElse(RowOutcome.SKIPPED));
    }
    return outcomes;
  }

  /**
   * Rows are reported by position, so that the reply is small and a paused client holds no lock.
   */
  private static List<Optional<Long>> versions(
      BatchContext context, List<RowWrite> writes, String locking) throws SQLException {
    String names = repeat("?", ", ", writes.size());
    String sql =
        ("SELECT FIELD(election, " + names + "), version, " + CLUSTER)
            + (" FROM " + BY_KEY + " WHERE election IN (" + names + ")")
            + (" AND " + MysqlStoreDialect.SERVER + " IS NOT NULL" + locking);
    List<Object> values = new ArrayList<>();
    writes.forEach(it -> values.add(it.election().value()));
    values.addAll(List.copyOf(values));
    List<Optional<Long>> versions =
        new ArrayList<>(Collections.nCopies(writes.size(), Optional.empty()));
    try (PreparedStatement statement = context.connection().prepareStatement(sql)) {
      bind(statement, values);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          context.requireCluster().accept(Optional.ofNullable(rows.getString(3)));
          versions.set(rows.getInt(1) - 1, Optional.of(rows.getLong(2)));
        }
      }
    }
    return versions;
  }

  @Override
  public List<RowOutcome> update(BatchContext context, List<RowWrite> writes) throws SQLException {
    String value = "CASE election " + repeat("WHEN ? THEN ?", " ", writes.size()) + " END";
    String row = "(election = ? AND version = ? AND " + MysqlStoreDialect.THERE + ")";
    String sql =
        ("UPDATE " + BY_KEY)
            + " SET token = %1$s, holder = %1$s, body = %1$s, version = %1$s".formatted(value)
            + (" WHERE (" + repeat(row, " OR ", writes.size()) + ") AND ? = " + CLUSTER);
    List<Object> values = new ArrayList<>();
    for (Function<RowWrite, Object> column : COLUMNS) {
      writes.forEach(it -> values.addAll(List.of(it.election().value(), column.apply(it))));
    }
    writes.forEach(
        it -> values.addAll(List.of(it.election().value(), it.ifVersion(), it.server())));
    values.add(context.cluster());
    return write(context, writes, sql, values);
  }

  /** Ignores existing rows, because MariaDB's driver logs every error as a warning. */
  @Override
  public List<RowOutcome> insert(BatchContext context, List<RowWrite> writes) throws SQLException {
    String row =
        "SELECT ?, ?, ?, ?, ? FROM incumbent_coordinator WHERE one = 1 AND cluster_id = ? AND "
            + MysqlStoreDialect.THERE;
    String sql =
        "INSERT IGNORE INTO incumbent_election (election, token, holder, body, version) "
            + repeat(row, " UNION ALL ", writes.size());
    List<Object> values = new ArrayList<>();
    for (RowWrite write : writes) {
      values.add(write.election().value());
      COLUMNS.forEach(column -> values.add(column.apply(write)));
      values.addAll(List.of(context.cluster(), write.server()));
    }
    return write(context, writes, sql, values);
  }

  private static List<RowOutcome> write(
      BatchContext context, List<RowWrite> writes, String sql, List<Object> values)
      throws SQLException {
    int changed;
    try (PreparedStatement statement = context.connection().prepareStatement(sql)) {
      bind(statement, values);
      changed = statement.executeUpdate();
    }
    if (changed == 0 || changed == writes.size()) {
      // A single write then distinguishes a conflict from a different cluster id.
      RowOutcome outcome = changed == 0 ? RowOutcome.SKIPPED : RowOutcome.CHANGED;
      return Collections.nCopies(writes.size(), outcome);
    }
    try {
      return attribute(writes, changed, versions(context, writes, ""));
    } catch (SQLException e) {
      // The write has committed, whatever this read's error says.
      throw new SQLException("cannot read which rows were changed: " + e.getMessage(), "40003", e);
    }
  }

  /**
   * Every write has a version of its own, so a row that has it was changed. The other rows were
   * not, unless the count shows that one was changed and has been overwritten since.
   */
  private static List<RowOutcome> attribute(
      List<RowWrite> writes, int changed, List<Optional<Long>> versions) {
    List<Boolean> found = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      found.add(versions.get(i).equals(Optional.of(writes.get(i).next().version())));
    }
    int count = Collections.frequency(found, true);
    RowOutcome present = count <= changed ? RowOutcome.CHANGED : RowOutcome.UNKNOWN;
    RowOutcome absent = count == changed ? RowOutcome.CONFLICT : RowOutcome.UNKNOWN;
    return found.stream().map(it -> it ? present : absent).toList();
  }

  private static void bind(PreparedStatement statement, List<Object> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
  }
}
