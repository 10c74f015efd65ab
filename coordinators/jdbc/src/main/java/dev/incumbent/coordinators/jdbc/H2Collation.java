package dev.incumbent.coordinators.jdbc;

import dev.incumbent.election.ElectionName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.text.Normalizer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps election names exact in a database with {@code COLLATION} or {@code IGNORECASE}. A column
 * cannot opt out of H2's collation, and a database that has tables cannot change it.
 */
final class H2Collation {
  /** Compares two texts as the column does. */
  private static final String IS_LINGUISTIC =
      "SELECT 1 WHERE COALESCE((SELECT election FROM incumbent_election WHERE 1 = 0), 'a') < 'B'";

  private static final String SAME_NAME = "IN0H2";

  private H2Collation() {}

  /** Makes a {@link NameQuery} compare bytes if the column does not, at the cost of its index. */
  static String inBinaryOrder(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(IS_LINGUISTIC)) {
      return rows.next()
          ? query
              .replaceAll("election ([<>]=?) \\?", "STRINGTOUTF8(election) $1 STRINGTOUTF8(?)")
              .replace("ORDER BY election", "ORDER BY STRINGTOUTF8(election)")
          : query;
    }
  }

  /** Rejects the row of another election. Unicode forms of one name are the same election. */
  static void requireName(ElectionName wanted, @Nullable String stored) throws SQLException {
    if (stored != null
        && !Normalizer.normalize(stored, Normalizer.Form.NFC).equals(wanted.composed().value())) {
      throw new SQLException(
          ("H2's COLLATION or IGNORECASE takes the election '%s' for '%s', so only one of them"
                  + " would get a leader. Rename it, or correct its spelling")
              .formatted(wanted.value(), stored),
          SAME_NAME);
    }
  }

  static boolean isSameName(SQLException failure) {
    return SAME_NAME.equals(failure.getSQLState());
  }
}
