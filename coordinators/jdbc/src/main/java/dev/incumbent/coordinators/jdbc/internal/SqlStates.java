package dev.incumbent.coordinators.jdbc.internal;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Classifies the errors of every supported database, for the coordinator, the fence and jobs.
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

  private static final Set<String> DUPLICATE = Set.of("23505", "42710", "42P06", "42P07", "42S01");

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

  /** The SQL state classes that mean that the server rejected or rolled back a statement. */
  private static final Set<String> REFUSED_CLASSES =
      Set.of("0A", "22", "23", "25", "28", "3D", "3F", "40", "42", "53", "54", "55", "HY");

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

  /** Errors before any write. The numbers: no permission, read-only, cannot open, no database. */
  private static final Set<Integer> SQLITE_NOT_DONE =
      Set.of(SQLITE_ERROR, SQLITE_BUSY, SQLITE_LOCKED, SQLITE_CONSTRAINT, 3, 8, 14, 26);

  /** MySQL's and MariaDB's error codes are below this, and H2's relevant codes are above it. */
  private static final int FIRST_H2_CODE = 7_000;

  /** Errors for a read-only server or transaction, as with {@code --read-only}. */
  private static final Set<Integer> MYSQL_READ_ONLY = Set.of(1036, 1290, 1792, 1836, 1874);

  /**
   * Errors that had no effect, although their SQL state is generic or that of a lost connection:
   * record changed, disk or table full, packet too large, lock wait timeout, interrupted
   * (impossible once committing), wrong binary log format, statement timeout, and check constraint
   * violated.
   */
  private static final Set<Integer> MYSQL_NOT_DONE =
      Set.of(1020, 1021, 1114, 1153, 1205, 1317, 1665, 1969, 3819);

  /**
   * SQL states for MySQL and MariaDB codes, which start at 1000: record changed, unknown database,
   * table exists, duplicate row, lock wait timeout, session killed, table damaged.
   */
  private static final Map<Integer, String> STATES_OF_MYSQL =
      Map.of(
          1020, "40001", 1049, "3F000", 1050, "42P07", 1062, "23505", 1205, "55P03", 1927, "08000",
          1932, "HY000");

  private SqlStates() {}

  public static boolean isConnectionLost(SQLException e) {
    String state = standard(e);
    return state.startsWith(CONNECTION_EXCEPTION_CLASS) || LOST.contains(state);
  }

  /** Whether the statement completed, but with a warning. */
  public static boolean isWarning(SQLException e) {
    return standard(e).startsWith(WARNING_CLASS);
  }

  /** The server or the transaction is read-only. MySQL's codes for the server have no state. */
  public static boolean isReadOnly(SQLException e) {
    return state(e).equals("25006") || MYSQL_READ_ONLY.contains(e.getErrorCode());
  }

  /** The user lacks a privilege. MySQL's code for that has the state of a syntax error. */
  public static boolean lacksPrivilege(SQLException e) {
    return standard(e).equals("42501") || standard(e).equals("90096") || e.getErrorCode() == 1142;
  }

  /**
   * The session cannot lock a table. MySQL's codes: no access or database, LOCK TABLES, and a
   * read-only server. One read-only table does not count, because the others can still be written.
   */
  public static boolean isOutOfReach(SQLException e) {
    return state(e).equals("25006")
        || isNoSuchTable(e)
        || lacksPrivilege(e)
        || Set.of(1044, 1046, 1100, 1290, 1836).contains(e.getErrorCode());
  }

  /** The statement cannot run in a transaction, or commits. SQLite has no code for that. */
  public static boolean needsAutocommit(SQLException e) {
    return (e.getSQLState() == null && e.getErrorCode() == SQLITE_ERROR)
        ? String.valueOf(e.getMessage()).matches("(?s).* (within|inside) a transaction.*")
        : standard(e).equals("25001") || standard(e).equals("2D000");
  }

  public static boolean isRetryable(SQLException e) {
    return RETRYABLE.contains(standard(e));
  }

  /** Also true if the table's schema is missing. */
  public static boolean isNoSuchTable(SQLException e) {
    return isNoTableInSchema(e) || isNoSuchSchema(e);
  }

  /** Unlike {@link #isNoSuchTable}, false for a login to a MySQL database that does not exist. */
  public static boolean isNoTableInSchema(SQLException e) {
    return NO_SUCH_TABLE.contains(standard(e));
  }

  public static boolean isNoSuchSchema(SQLException e) {
    return NO_SUCH_SCHEMA.contains(standard(e));
  }

  /** A row, table or schema exists already. PostgreSQL can report a table's row type instead. */
  public static boolean isDuplicate(SQLException e) {
    return DUPLICATE.contains(standard(e));
  }

  public static boolean isIdledTooLong(SQLException e) {
    return IDLE_IN_TRANSACTION.equals(standard(e));
  }

  public static boolean isConnectOrLoginFailure(SQLException e) {
    return state(e).matches("(08|28).*");
  }

  /** Whether PostgreSQL or MariaDB has cancelled the statement, as after its timeout. */
  public static boolean isCancelled(SQLException e) {
    return Set.of("57014", "70100").contains(state(e));
  }

  /** Whether PostgreSQL or MySQL has stopped waiting for a lock. */
  public static boolean isLockTimeout(SQLException e) {
    return standard(e).equals("55P03");
  }

  /** Whether PostgreSQL or MySQL has reached its connection limit, overall or for this user. */
  public static boolean isServerFull(SQLException e) {
    return state(e).equals("53300") || Set.of(1040, 1203, 1226).contains(e.getErrorCode());
  }

  /** MariaDB cannot parse a compound statement, or cannot prepare it. */
  public static boolean isNotParsed(SQLException e) {
    return e.getErrorCode() == 1064 || e.getErrorCode() == 1295;
  }

  /** Whether a text is too long for its column, or is not in the database's encoding. */
  public static boolean isRejectedText(SQLException e) {
    return state(e).startsWith("22") || e.getErrorCode() == 1366;
  }

  /** Whether the server answered with an error. A lost connection or a shutdown is no answer. */
  public static boolean isRefused(SQLException e) {
    return isCertain(state(e), REFUSED_CLASSES);
  }

  /**
   * Whether an autocommit statement that failed with this error definitely changed nothing. Any
   * unlisted error can occur after the commit, as can MySQL's class HY. PostgreSQL cannot cancel a
   * statement (57014) or run a trigger (P0001) once it has started to commit.
   */
  public static boolean isSurelyNotDone(SQLException e) {
    int code = e.getErrorCode();
    return (state(e).isEmpty() && SQLITE_NOT_DONE.contains(code))
        || MYSQL_NOT_DONE.contains(code)
        || MYSQL_READ_ONLY.contains(code)
        || (code == 0 && state(e).matches("57014|P0001"))
        || (isRefused(e) && (code >= FIRST_H2_CODE || !state(e).startsWith("HY")));
  }

  /** Whether a commit that failed with this error definitely had no effect. */
  public static boolean surelyRolledBack(SQLException commitFailure) {
    return isCertain(standard(commitFailure), ROLLED_BACK_CLASSES);
  }

  private static boolean isCertain(String state, Set<String> classes) {
    return state.length() == 5
        && classes.contains(state.substring(0, 2))
        && !state.equals(COMPLETION_UNKNOWN)
        && !state.equals(CONNECTED_ANEW);
  }

  /** The state as the driver reports it; empty if there is none. */
  public static String state(SQLException e) {
    return Objects.requireNonNullElse(e.getSQLState(), "");
  }

  /** The state that PostgreSQL would report, where a code of MySQL or SQLite says more. */
  private static String standard(SQLException e) {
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

  /** Whether waiting helps. It says nothing about whether the failed statement took effect. */
  public enum SqlErrorKind {
    /** An outage, a conflict, a timeout or a shortage: the same call can succeed later. */
    TEMPORARY,
    /** The login or a privilege was refused. Nothing was done, and an operator must act. */
    DENIED,
    /** Any other error, such as a missing table. */
    OTHER;

    /**
     * No password or no TLS where one is required, a read-only user, a rejected login (two states),
     * no such database, a missing privilege.
     */
    private static final Set<String> POSTGRES_DENIED =
        Set.of("08004", "25006", "28000", "28P01", "3D000", "42501");

    /**
     * A rejected login or host, no such database, a missing privilege, read-only transactions, an
     * expired password, a locked account.
     */
    private static final Set<Integer> MYSQL_DENIED =
        Set.of(1044, 1045, 1049, 1130, 1142, 1143, 1698, 1792, 1820, 1862, 3118, 4151);

    /** A failed write, a full disk or table, no memory or thread, too many connections. */
    private static final Set<Integer> MYSQL_SHORTAGE =
        Set.of(3, 1021, 1026, 1030, 1037, 1038, 1040, 1041, 1114, 1135, 1203, 1226);

    /**
     * A changed row, a lock or statement timeout, a killed statement or session, and a read-only
     * server, which a failover ends.
     */
    private static final Set<Integer> MYSQL_INTERRUPTED =
        Set.of(1020, 1205, 1290, 1317, 1836, 1927, 1969, 3024, 4031);

    /** A rejected login, a missing privilege, a read-only database. */
    private static final Set<Integer> H2_DENIED = Set.of(28000, 90096, 90097);

    /** A lock timeout, a closed or busy database, I/O, a lost connection, no memory, a conflict. */
    private static final Set<Integer> H2_TEMPORARY =
        Set.of(50200, 90007, 90020, 90028, 90031, 90067, 90098, 90108, 90121, 90131);

    private static final int SQLITE_READ_ONLY = 8;

    /** Busy, locked, no memory, interrupted, I/O, full. */
    private static final Set<Integer> SQLITE_TEMPORARY = Set.of(5, 6, 7, 9, 10, 13);

    /**
     * Classifies an error of any supported database. SQLite's driver reports no state, and
     * PostgreSQL's no error code.
     */
    public static SqlErrorKind of(SQLException e) {
      if (e.getErrorCode() == 0) {
        return ofPostgres(e);
      }
      if (e.getSQLState() == null) {
        return ofSqlite(e);
      }
      return e.getErrorCode() < FIRST_H2_CODE ? ofMysql(e) : ofH2(e);
    }

    /** Class 53 is a shortage, 55P03 a lock timeout, and 58030 an I/O error. */
    public static SqlErrorKind ofPostgres(SQLException e) {
      String state = state(e);
      return kind(e, POSTGRES_DENIED.contains(state), state.matches("53...|55P03|58030|25P03"));
    }

    /** Uses the error code, because MySQL's and MariaDB's SQL states are often generic or wrong. */
    public static SqlErrorKind ofMysql(SQLException e) {
      int code = e.getErrorCode();
      return kind(
          e,
          MYSQL_DENIED.contains(code),
          MYSQL_SHORTAGE.contains(code) || MYSQL_INTERRUPTED.contains(code));
    }

    public static SqlErrorKind ofH2(SQLException e) {
      return kind(e, H2_DENIED.contains(e.getErrorCode()), H2_TEMPORARY.contains(e.getErrorCode()));
    }

    public static SqlErrorKind ofSqlite(SQLException e) {
      int code = e.getErrorCode();
      return kind(e, code == SQLITE_READ_ONLY, SQLITE_TEMPORARY.contains(code));
    }

    /**
     * In every database, class 08 is a connection error, 40 a rollback, and 57 a timeout or a
     * shutdown.
     */
    private static SqlErrorKind kind(SQLException e, boolean isDenied, boolean isTemporary) {
      if (isDenied) {
        return DENIED;
      }
      return isTemporary
              || e instanceof SQLTimeoutException
              || state(e).matches("(08|40|57)...")
              || state(e).equals(CONNECTED_ANEW)
          ? TEMPORARY
          : OTHER;
    }
  }
}
