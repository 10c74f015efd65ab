package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.JdbcScript.Call;
import dev.incumbent.fence.jdbc.JdbcScript.Kind;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a current leader must see: the outcomes of a plain connection, except for the differences
 * that docs/reference/jdbc-fence.md lists. It uses no production code.
 */
final class DocumentedFence {
  private static final String REJECTED = "REJECTED";

  private static final Set<Kind> ENDS = Set.of(Kind.COMMIT, Kind.ROLLBACK, Kind.AUTOCOMMIT_ON);

  private final SqlDialect dialect;
  private final ScriptSession plain;

  /** The leader has run a statement in the open transaction. */
  private boolean isLocked;

  /** The outcome of every call until the rollback, once the database has ended the transaction. */
  private @Nullable String repeated;

  private boolean hasFailedCommit;

  DocumentedFence(SqlDialect dialect, ScriptSession plain) {
    this.dialect = dialect;
    this.plain = plain;
  }

  String expect(Call call) throws Exception {
    Kind kind = call.kind();
    if (!plain.applies(call)) {
      return ScriptSession.SKIPPED;
    }
    boolean resumes = kind == Kind.ROLLBACK || (kind == Kind.AUTOCOMMIT_ON && hasFailedCommit);
    if (repeated == null && !resumes && ENDS.contains(kind) && isAborted()) {
      end("SQL state 25P02, code 0");
    }
    if (repeated != null && !resumes && kind != Kind.SET_ISOLATION) {
      hasFailedCommit |= ENDS.contains(kind);
      return reject(kind, repeated);
    }
    if (isRejected(kind)) {
      return reject(kind, REJECTED);
    }
    if (plain.isAutocommit()) {
      return kind == Kind.EXECUTE_BATCH || kind == Kind.FAILING_BATCH
          ? runAtomically(call)
          : plain.run(call);
    }
    isLocked |= kind == Kind.SAVEPOINT || plain.executesStatement(call);
    String outcome = plain.run(call);
    if (ENDS.contains(kind)) {
      isLocked = false;
      hasFailedCommit = false;
      repeated = null;
    } else if (kind == Kind.DEADLOCK && dialect == SqlDialect.SQLITE) {
      // The driver has not noticed the rollback.
      DeadlockRival.execute(plain.connection(), "BEGIN");
      end("OUTCOME_UNKNOWN");
    } else if (kind == Kind.DEADLOCK && dialect != SqlDialect.POSTGRESQL) {
      end(outcome);
    }
    return outcome;
  }

  private boolean isRejected(Kind kind) {
    boolean ddlCommits = dialect != SqlDialect.POSTGRESQL && dialect != SqlDialect.SQLITE;
    return switch (kind) {
      case SQL_BOUNDARY, SQL_AUTOCOMMIT_OFF, ADD_COMMIT -> true;
      case DDL, ADD_DDL -> ddlCommits;
      case EXECUTE_BATCH -> plain.batched().stream().anyMatch(this::isRejected);
      case TEMPORARY_TABLE -> dialect == SqlDialect.H2;
      case SET_ISOLATION -> dialect == SqlDialect.H2 && isLocked;
      case SAVEPOINT -> plain.isAutocommit();
      default -> false;
    };
  }

  private String reject(Kind kind, String outcome) throws SQLException {
    if (kind == Kind.EXECUTE_BATCH) {
      plain.clearBatch();
    }
    return outcome;
  }

  private String runAtomically(Call call) throws Exception {
    int size = call.kind() == Kind.FAILING_BATCH ? 3 : plain.batched().size();
    plain.connection().setAutoCommit(false);
    String outcome = plain.run(call);
    if (outcome.startsWith(ScriptSession.ERROR)) {
      plain.connection().rollback();
    }
    plain.connection().setAutoCommit(true);
    return outcome.replaceFirst(
        ScriptSession.COUNTS + ".*",
        ScriptSession.COUNTS + Collections.nCopies(size, Statement.EXECUTE_FAILED));
  }

  /** PostgreSQL's driver reports success for the commit of such a transaction, and rolls back. */
  private boolean isAborted() {
    try {
      DeadlockRival.execute(plain.connection(), "SELECT 1");
      return false;
    } catch (SQLException _) {
      return true;
    }
  }

  private void end(String outcome) throws SQLException {
    plain.connection().rollback();
    isLocked = false;
    repeated = outcome;
  }
}
