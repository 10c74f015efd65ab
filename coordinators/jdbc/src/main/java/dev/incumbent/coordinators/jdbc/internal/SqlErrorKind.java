package dev.incumbent.coordinators.jdbc.internal;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Set;

/**
 * Whether waiting helps after a database error. It says nothing about whether the failed statement
 * took effect.
 *
 * <p>Source: PostgreSQL's appendix "Error Codes", the error references of MySQL and MariaDB, H2's
 * {@code ErrorCode}, and SQLite's "Result and Error Codes".
 */
public enum SqlErrorKind {
  /** An outage, a conflict, a timeout or a shortage: the same call can succeed later. */
  TEMPORARY,
  /** The login or a privilege was refused. Nothing was done, and an operator must act. */
  DENIED,
  /** Any other error, such as a missing table. */
  OTHER;

  /** MySQL's and MariaDB's error codes are below this, and H2's relevant codes are above it. */
  private static final int FIRST_H2_CODE = 7_000;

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
   * shutdown. MariaDB's driver reports 25S03 after it has changed the server.
   */
  private static SqlErrorKind kind(SQLException e, boolean isDenied, boolean isTemporary) {
    if (isDenied) {
      return DENIED;
    }
    return isTemporary
            || e instanceof SQLTimeoutException
            || state(e).matches("(08|40|57)...|25S03")
        ? TEMPORARY
        : OTHER;
  }

  private static String state(SQLException e) {
    return Objects.requireNonNullElse(e.getSQLState(), "");
  }
}
