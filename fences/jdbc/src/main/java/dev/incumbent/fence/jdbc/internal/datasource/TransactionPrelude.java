package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleRule;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The statements before the first query of a PostgreSQL transaction. Above READ COMMITTED that
 * query fixes the snapshot, so a check before {@code LOCK TABLE} would hide the rows of the writers
 * for which the lock waits. {@code SHOW} and {@code SET} take no snapshot.
 *
 * <p>Threads: not thread-safe.
 */
final class TransactionPrelude {
  private static final Logger LOG = System.getLogger(TransactionPrelude.class.getName());
  private static final String IDLE = "idle_in_transaction_session_timeout";
  private static final Map<String, Integer> UNIT_MILLIS =
      Map.of("s", 1_000, "min", 60_000, "h", 3_600_000, "d", 86_400_000);

  private static final String RESTORE =
      "SELECT set_config('"
          + IDLE
          + "', (CASE WHEN %3$s THEN %1$s ELSE LEAST(NULLIF(%1$s, 0), GREATEST(%2$s, %4$s)) END)::text,"
          + " true) WHERE %3$s OR %4$s > 0";

  private final Connection target;
  private boolean isOver;

  /** The application's idle timeout while ours replaces it; 0 for none. */
  private @Nullable Long ownIdleMillis;

  /** The lease that remained at {@link #limitIdling}. */
  private long leaseMillis;

  TransactionPrelude(Connection target) {
    this.target = target;
  }

  /** Records commands that are about to run. Returns those of their statements that belong here. */
  List<String> add(List<String> commands) {
    if (isOver || SqlCommands.takesSnapshot(commands.getFirst())) {
      isOver = true;
      return List.of();
    }
    List<String> all = SqlCommands.split(String.join("\n;", commands));
    List<String> leading =
        all.stream()
            .takeWhile(it -> it.strip().equals(";") || !SqlCommands.takesSnapshot(it))
            .toList();
    isOver = leading.size() < all.size();
    return leading;
  }

  boolean keepsSnapshot() throws SQLException {
    return !show("transaction_isolation").startsWith("read ");
  }

  /** A claim cannot find a session before its check, so the server must end a paused one. */
  void limitIdling(long leaseMillis) throws SQLException {
    this.leaseMillis = Math.min(leaseMillis, Integer.MAX_VALUE);
    if (ownIdleMillis == null) {
      String shown = show(IDLE);
      ownIdleMillis =
          Long.parseLong(shown.replaceAll("\\D", ""))
              * UNIT_MILLIS.getOrDefault(shown.replaceAll("\\d", ""), 1);
    }
    long millis = Math.min(leaseMillis, ownIdleMillis == 0 ? Integer.MAX_VALUE : ownIdleMillis);
    UnnamedStatements.execute(target, "SET LOCAL " + IDLE + " = " + millis);
  }

  /** After the check, lifts or raises the limit if a claim can terminate the session. */
  void restoreIdling(FencedTransaction fence) throws SQLException {
    if (ownIdleMillis != null) {
      IdleRule rule = fence.idleRule(target);
      UnnamedStatements.execute(
          target, RESTORE.formatted(ownIdleMillis, leaseMillis, rule.unless(), rule.minimum()));
      ownIdleMillis = null;
    }
  }

  void warnOfLateLock(AtomicBoolean hasWarned) throws SQLException {
    if (!hasWarned.get() && keepsSnapshot() && hasWarned.compareAndSet(false, true)) {
      LOG.log(
          Level.WARNING,
          "The fence's check has fixed this transaction's snapshot before its LOCK, so it can miss"
              + " rows that are committed while it waits. Send LOCK as the transaction's first"
              + " statement, outside any script or batch, or use READ COMMITTED.",
          new SQLWarning("the LOCK was sent here"));
    }
  }

  void reset() {
    isOver = false;
    ownIdleMillis = null;
  }

  private String show(String setting) throws SQLException {
    return UnnamedStatements.column(target, "SHOW " + setting).getFirst();
  }
}
