package dev.incumbent.coordinators.jdbc;

import dev.incumbent.client.store.RangeScans.NameRange;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.store.internal.ListedNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A query for the names in one range of the primary key. Each instance is used once.
 *
 * <p>Of a wide group, a listing returns the held elections and the first one, so that an idle group
 * stays visible. The prefix {@code GROUP/lock/0} lists them all, including those that are vacant
 * and paused. Each range of a scan has its own timeout. PostgreSQL, MySQL and MariaDB cancel a slow
 * one themselves, which keeps the connection.
 */
final class NameQuery {
  /** The most rows that one statement of {@link #scanHeld} reads. */
  static final int RANGE_ROWS = 8_192;

  private final List<String> conditions = new ArrayList<>();
  private final List<String> parameters = new ArrayList<>();
  private final StoreDialect dialect;
  private final StoreTimeouts timeouts;
  private String after = "";

  NameQuery(StoreDialect dialect, StoreTimeouts timeouts) {
    this.dialect = dialect;
    this.timeouts = timeouts;
  }

  NameQuery(StoreDialect dialect, StoreTimeouts timeouts, String prefix, String after) {
    this(dialect, timeouts);
    this.after = after;
    // SQLite seeks only to the first lower bound.
    if (!after.startsWith(prefix)) {
      where("election >= ?", prefix);
    }
    where("election > ?", after);
    if (!prefix.isEmpty()) {
      where(dialect.startsWith(), prefix);
    }
    if (prefix.contains("/lock/")) {
      // Holds even if the column was given a linguistic collation, where LIKE may bound nothing.
      where("election < ?", prefix.substring(0, prefix.lastIndexOf("/lock/")) + "/locl");
    }
  }

  private void where(String condition, String value) {
    conditions.add(condition);
    condition.chars().filter(it -> it == '?').forEach(_ -> parameters.add(value));
  }

  /**
   * Selects the held elections. The schema has no index for that, which would make each grant and
   * release more expensive. Keep the first term: the manual's optional index repeats it.
   */
  NameQuery held(boolean locksOnly) {
    conditions.add("holder LIKE '_%'");
    if (locksOnly) {
      where("holder LIKE ?", "%" + LockNames.CANDIDATE_SUFFIX);
    }
    return this;
  }

  NameRange scanHeld(Connection connection, int limit, boolean locksOnly) throws SQLException {
    Optional<String> end = findEnd(connection).map(ElectionName::value);
    end.ifPresent(it -> where("election <= ?", it));
    return new NameRange(held(locksOnly).list(connection, 0, limit), end);
  }

  /** The elections of a wide group are numbered, which saves counting them. */
  private Optional<ElectionName> findEnd(Connection connection) throws SQLException {
    var stripe = LockNames.parse(after).filter(LockNames.Stripe::isWide);
    if (stripe.isEmpty()) {
      return list(connection, RANGE_ROWS - 1, 1).stream().findFirst();
    }
    int last = Math.min(stripe.get().number() + RANGE_ROWS, LockNames.WIDE_STRIPES);
    return Optional.of(new LockNames.Stripe(stripe.get().group(), last, true).election());
  }

  List<ElectionName> list(Connection connection, int offset, int limit) throws SQLException {
    return ListedNames.page(
        after,
        limit,
        (last, wanted) -> {
          String order = " ORDER BY election LIMIT " + wanted;
          return last.equals(after)
              ? keys(connection, order + " OFFSET " + offset)
              : keys(connection, " AND election > ?" + order, last);
        });
  }

  List<ElectionName> run(Connection connection, String clauses) throws SQLException {
    return keys(connection, clauses).stream()
        .flatMap(it -> ListedNames.parse(it).stream())
        .toList();
  }

  private List<String> keys(Connection connection, String clauses, String... more)
      throws SQLException {
    List<String> values = Stream.concat(parameters.stream(), Stream.of(more)).toList();
    String query =
        "SELECT election FROM incumbent_election WHERE "
            + String.join(" AND ", conditions)
            + clauses;
    String adapted = dialect.list(dialect.inBinaryOrder(connection, query), timeouts);
    try (PreparedStatement statement = connection.prepareStatement(adapted)) {
      for (int i = 0; i < values.size(); i++) {
        statement.setString(i + 1, values.get(i));
      }
      statement.execute();
      if (dialect instanceof PostgresStoreDialect) {
        // The first result is that of the settings.
        statement.getMoreResults();
      }
      List<String> names = new ArrayList<>();
      try (ResultSet rows = statement.getResultSet()) {
        while (rows.next()) {
          names.add(rows.getString(1));
        }
      }
      return names;
    }
  }
}
