package dev.incumbent.coordinators.jdbc;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;

/**
 * Classifies standard SQL states, for databases that follow them.
 *
 * <p>Source: PostgreSQL's appendix "Error Codes"; H2's {@code ErrorCode}.
 */
final class SqlCodes {
  /** The SQL state classes that mean that the server rejected or rolled back the statement. */
  private static final Set<String> REFUSED_CLASSES =
      Set.of("0A", "22", "23", "25", "28", "3D", "3F", "40", "42", "53", "54", "55", "HY");

  private static final String COMPLETION_UNKNOWN = "40003";

  private SqlCodes() {}

  static String state(SQLException failure) {
    return Objects.requireNonNullElse(failure.getSQLState(), "");
  }

  /**
   * Whether an autocommit statement that failed with this error definitely changed nothing. A lost
   * connection (08), a shutdown (57) or an unlisted error can occur after the commit.
   */
  static boolean isRefused(SQLException failure) {
    String state = state(failure);
    return state.length() == 5
        && REFUSED_CLASSES.contains(state.substring(0, 2))
        && !state.equals(COMPLETION_UNKNOWN);
  }

  /** Whether PostgreSQL or MariaDB has cancelled the statement, as after its timeout. */
  static boolean isCancelled(SQLException failure) {
    return Set.of("57014", "70100").contains(state(failure));
  }

  /** Whether PostgreSQL has stopped waiting for a lock. */
  static boolean isLockTimeout(SQLException failure) {
    return state(failure).equals("55P03");
  }

  /** Whether PostgreSQL or MySQL has reached its connection limit, overall or for this user. */
  static boolean isServerFull(SQLException e) {
    return "53300".equals(e.getSQLState()) || Set.of(1040, 1203, 1226).contains(e.getErrorCode());
  }
}
