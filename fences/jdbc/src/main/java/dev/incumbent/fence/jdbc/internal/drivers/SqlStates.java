package dev.incumbent.fence.jdbc.internal.drivers;

import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Classifies database errors by their effect on the transaction.
 *
 * <p>Source: PostgreSQL's appendix "Error Codes"; H2's {@code ErrorCode}, which uses its own
 * five-digit codes where SQL defines no state; SQLite's "Result and Error Codes"; and the error
 * codes of MySQL and MariaDB, whose states often identify only a class.
 */
public final class SqlStates {
  static final String IDLE_IN_TRANSACTION = "25P03";

  /** Conflicts that leave no effect, so the same statement may succeed if it is retried. */
  private static final Set<String> RETRYABLE = Set.of("40001", "40P01", "90131", "HYT00", "55P03");

  private static final Set<String> NO_SUCH_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  private static final Set<String> NO_SUCH_SCHEMA = Set.of("3F000", "90079");

  private static final Set<String> DUPLICATE = Set.of("23505", "42P06", "42P07");

  /**
   * MariaDB's driver has failed over to another of its servers, possibly during a commit. The
   * state's class suggests a rollback, but the driver does not know the outcome.
   */
  private static final String CONNECTED_ANEW = "25S03";

  /** The server has ended the session, or the driver has closed the connection. */
  private static final Set<String> LOST =
      Set.of(
          CONNECTED_ANEW,
          "57P01",
          "57P02",
          "57P03",
          "57P05",
          IDLE_IN_TRANSACTION,
          "90007",
          "90067",
          "90098",
          "90121");

  /**
   * At a commit, an error of these classes means that the server rolled back. IN is the class of a
   * protected table's errors, which can occur then if a deferred trigger writes to it.
   */
  private static final Set<String> ROLLED_BACK_CLASSES =
      Set.of("22", "23", "25", "27", "40", "44", "IN");

  /** SQL's "statement completion unknown". */
  public static final String COMPLETION_UNKNOWN = "40003";

  private static final String WARNING_CLASS = "01";

  private static final String CONNECTION_EXCEPTION_CLASS = "08";

  private static final int SQLITE_ERROR = 1;
  private static final int SQLITE_BUSY = 5;
  private static final int SQLITE_LOCKED = 6;

  /** Replaces the usual error code if another connection has just created or altered a table. */
  private static final int SQLITE_SCHEMA = 17;

  private static final int SQLITE_CONSTRAINT = 19;

  /**
   * SQL states for MySQL and MariaDB codes, which start at 1000: record changed, unknown database,
   * table exists, duplicate row, lock wait timeout, session killed.
   */
  private static final Map<Integer, String> STATES_OF_MYSQL =
      Map.of(
          1020, "40001", 1049, "3F000", 1050, "42P07", 1062, "23505", 1205, "55P03", 1927, "08000");

  private SqlStates() {}

  public static boolean isConnectionLost(SQLException e) {
    String state = state(e);
    return state.startsWith(CONNECTION_EXCEPTION_CLASS) || LOST.contains(state);
  }

  /** Whether the statement completed, but with a warning. */
  public static boolean isWarning(SQLException e) {
    return state(e).startsWith(WARNING_CLASS);
  }

  /** The server or the transaction is read-only. MySQL's codes for the server have no state. */
  public static boolean isReadOnly(SQLException e) {
    return state(e).equals("25006") || e.getErrorCode() == 1290 || e.getErrorCode() == 1836;
  }

  /** The user lacks a privilege. MySQL's code for that has the state of a syntax error. */
  public static boolean isDenied(SQLException e) {
    return state(e).equals("42501") || state(e).equals("90096") || e.getErrorCode() == 1142;
  }

  /** The session cannot lock a table. MySQL's codes: no access or database, and LOCK TABLES. */
  public static boolean isOutOfReach(SQLException e) {
    return isReadOnly(e)
        || isNoSuchTable(e)
        || isDenied(e)
        || Set.of(1044, 1046, 1100).contains(e.getErrorCode());
  }

  /** The statement cannot run in a transaction, or commits. SQLite has no code for that. */
  public static boolean needsAutocommit(SQLException e) {
    return (e.getSQLState() == null && e.getErrorCode() == SQLITE_ERROR)
        ? String.valueOf(e.getMessage()).matches("(?s).* (within|inside) a transaction.*")
        : state(e).equals("25001") || state(e).equals("2D000");
  }

  public static boolean isRetryable(SQLException e) {
    return RETRYABLE.contains(state(e));
  }

  public static boolean isNoSuchTable(SQLException e) {
    return NO_SUCH_TABLE.contains(state(e)) || isNoSuchSchema(e);
  }

  public static boolean isNoSuchSchema(SQLException e) {
    return NO_SUCH_SCHEMA.contains(state(e));
  }

  public static boolean isDuplicate(SQLException e) {
    return DUPLICATE.contains(state(e));
  }

  public static boolean isIdledTooLong(SQLException e) {
    return IDLE_IN_TRANSACTION.equals(state(e));
  }

  /** Whether a commit that failed with this error definitely had no effect. */
  public static boolean surelyRolledBack(SQLException commitFailure) {
    String state = state(commitFailure);
    return state.length() == 5
        && ROLLED_BACK_CLASSES.contains(state.substring(0, 2))
        && !state.equals(COMPLETION_UNKNOWN)
        && !state.equals(CONNECTED_ANEW);
  }

  private static String state(SQLException e) {
    String state = Objects.requireNonNullElseGet(e.getSQLState(), () -> stateOfSqlite(e));
    return STATES_OF_MYSQL.getOrDefault(e.getErrorCode(), state);
  }

  /** SQLite's driver reports no SQL states, only SQLite's primary result codes. */
  private static String stateOfSqlite(SQLException e) {
    String message = String.valueOf(e.getMessage());
    return switch (e.getErrorCode()) {
      case SQLITE_ERROR, SQLITE_SCHEMA -> message.contains("no such table") ? "42S02" : "";
      case SQLITE_BUSY, SQLITE_LOCKED -> "40001";
      case SQLITE_CONSTRAINT -> message.contains("UNIQUE") ? "23505" : "23000";
      default -> "";
    };
  }
}
