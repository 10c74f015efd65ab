package dev.incumbent.jobs.internal.queue;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.connections.CommitActions;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.jobs.internal.queue.LocalWorkers.WakeUp;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueueRow.Repeat;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.queue.QueueRow.Run;
import dev.incumbent.jobs.internal.queue.QueueTable.Locked;
import dev.incumbent.jobs.internal.queue.QueueTransactions.Joined;
import dev.incumbent.jobs.internal.runner.JobTransactions;
import dev.incumbent.spi.Secrets;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@code JobQueue}, each in its caller's transaction. A new key takes one
 * statement. An existing row is locked and read, and {@link QueuePlan} decides.
 *
 * <p>Threads: thread-safe.
 */
public record QueueCalls(QueueDatabase database, QueueTransactions transactions) {
  /** A row can be deleted between the insert that finds it and the read that would lock it. */
  private static final int MAX_TRIES = 20;

  /** A later time is found by a poll, so a large import does not collect wake-ups. */
  private static final long MAX_WAKE_MILLIS = 5_000;

  private interface Call<T> {
    T run(QueueTable table, String place) throws SQLException;
  }

  /** Positive. */
  static long randomId() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  /**
   * Adds or replaces a run.
   *
   * @param at null for now
   * @param isNew whether the key is known not to exist
   */
  public void enqueue(RowId id, String payload, @Nullable Long at, boolean isNew) {
    long runId = randomId();
    long due = at == null ? 0 : at;
    boolean isSoon = due - System.currentTimeMillis() < MAX_WAKE_MILLIS;
    var _ =
        call(
            id,
            isSoon ? new WakeUp(id.job(), due) : null,
            (table, place) -> {
              Run run = Run.fresh(runId, payload, 0);
              Optional<Locked> stored = addOrLock(table, place, id, run, at, null, isNew);
              if (stored.isPresent()) {
                long now = stored.get().now();
                QueueRow fresh = QueuePlan.enqueued(id, runId, payload, at == null ? now : at, now);
                table.write(Map.of(id, QueuePlan.replaced(stored.get().row(), fresh)));
              }
              return true;
            });
  }

  /** Every replica may call this at startup, so an unchanged schedule locks nothing. */
  public void repeat(RowId id, String schedule) {
    var _ =
        call(
            id,
            null,
            (table, place) -> {
              Optional<Locked> seen =
                  mustWriteFirst(table) ? Optional.empty() : table.find(id, place, false);
              long now = seen.isPresent() ? seen.get().now() : table.now();
              QueueRow fresh = QueuePlan.repeating(id, randomId(), schedule, now);
              if (seen.filter(it -> QueuePlan.hasSchedule(it.row(), fresh)).isEmpty()) {
                Optional<Locked> stored =
                    addOrLock(table, place, id, fresh.run(), fresh.due(), fresh.repeat(), false);
                if (stored.isPresent()) {
                  table.write(Map.of(id, QueuePlan.replaced(stored.get().row(), fresh)));
                }
              }
              return true;
            });
  }

  public boolean cancel(RowId id) {
    return call(
        id,
        null,
        (table, place) -> {
          // Locking an absent key would lock a gap on MySQL, and block other callers.
          boolean adds = table.sql().isMysql() || mustWriteFirst(table);
          Optional<QueueRow> stored =
              (adds
                      ? addOrLock(table, place, id, Run.fresh(randomId(), "", 0), null, null, false)
                      : find(table, place, id, true))
                  .map(Locked::row);
          // Only a locking read sees past an outdated snapshot, which is worth the lock of a gap.
          boolean isOutdated =
              table.sql().isMysql()
                  && stored.isPresent()
                  && !stored.equals(table.find(id, place, false).map(Locked::row));
          // After the lock, because a worker copies a failed run aside under it.
          List<QueueRow> rows = new ArrayList<>(table.findAside(id, isOutdated));
          stored.ifPresent(rows::add);
          Map<RowId, Change> changes =
              new LinkedHashMap<>(adds ? Map.of(id, Change.DELETE) : Map.of());
          for (QueueRow row : rows) {
            boolean isOwn =
                row.claim() != null && LocalWorkers.RUNNING.get().contains(Held.of(row));
            changes.put(row.id(), isOwn ? QueuePlan.cancelledByItself(row) : Change.DELETE);
          }
          table.write(changes);
          return !rows.isEmpty();
        });
  }

  /** On SQLite, a transaction that has read fails instead of waiting for another writer. */
  private static boolean mustWriteFirst(QueueTable table) {
    return table.sql().dialect() == SqlDialect.SQLITE;
  }

  public Optional<QueueRow> find(RowId id) {
    return call(id, null, (table, place) -> find(table, place, id, false)).map(Locked::row);
  }

  private static Optional<Locked> find(QueueTable table, String place, RowId id, boolean locks)
      throws SQLException {
    Optional<Locked> found = table.find(id, place, locks);
    if (found.isEmpty() && !table.evaluate("{place}").equals(place)) {
      throw QueueDatabase.elsewhere();
    }
    return found;
  }

  /** Empty if it has inserted the run. */
  private static Optional<Locked> addOrLock(
      QueueTable table,
      String place,
      RowId id,
      Run run,
      @Nullable Long at,
      @Nullable Repeat repeat,
      boolean isNew)
      throws SQLException {
    for (int i = 0; i < MAX_TRIES; i++) {
      if (table.add(id, run, at, repeat, place) && (isNew || !table.sql().isMysql())) {
        return Optional.empty();
      }
      Optional<Locked> stored = find(table, place, id, true);
      if (stored.isPresent()) {
        return stored.filter(it -> it.row().run().id() != run.id());
      }
    }
    throw new SQLException("The row keeps changing.", "40001");
  }

  private <T> T call(RowId id, @Nullable WakeUp wakeUp, Call<T> call) {
    boolean commits = false;
    try {
      String place = database.prepare();
      Optional<Joined> joined =
          transactions.join().or(() -> JobTransactions.find(database.source()).map(it -> () -> it));
      try (Joined caller = joined.orElse(null)) {
        if (caller == null) {
          commits = true;
          return callAlone(place, wakeUp, call);
        }
        Connection connection = caller.connection();
        commits = caller.isFinished() || connection.getAutoCommit();
        return commits
            ? commit(connection, place, wakeUp, call)
            : join(connection, place, wakeUp, call);
      }
    } catch (SQLException e) {
      boolean isUnknown = commits && SqlStates.isConnectionLost(e) && !SqlStates.isSurelyNotDone(e);
      String message =
          "The call for queued job %s %s: %s"
              .formatted(
                  id,
                  isUnknown ? "may or may not have committed" : "has failed",
                  Secrets.mask(String.valueOf(e.getMessage())));
      IncumbentException usual =
          SqlStates.isNoSuchTable(e) && !commits
              ? QueueDatabase.elsewhere()
              : Failure.of(
                      isUnknown ? FailureCode.OUTCOME_UNKNOWN : FailureCode.UNAVAILABLE, message)
                  .toException();
      usual.initCause(e);
      throw transactions.translate(e, usual);
    }
  }

  private <T> T callAlone(String place, @Nullable WakeUp wakeUp, Call<T> call) throws SQLException {
    DataSource pool = ApplicationPool.outsideTransactions(database.callers());
    try (var _ = new JtaSuspension(pool);
        Connection connection = pool.getConnection()) {
      return commit(connection, place, wakeUp, call);
    }
  }

  private <T> T commit(Connection connection, String place, @Nullable WakeUp wakeUp, Call<T> call)
      throws SQLException {
    boolean wasAutoCommit = connection.getAutoCommit();
    connection.setAutoCommit(false);
    try {
      T result = run(connection, place, call);
      connection.commit();
      Optional.ofNullable(wakeUp).ifPresent(WakeUp::run);
      return result;
    } catch (SQLException | RuntimeException | Error e) {
      try {
        connection.rollback();
      } catch (SQLException | RuntimeException suppressed) {
        e.addSuppressed(suppressed);
      }
      throw e;
    } finally {
      try {
        connection.setAutoCommit(wasAutoCommit);
      } catch (SQLException e) {
        LOG.log(Level.DEBUG, "A connection could not be reset.", e);
      }
    }
  }

  private <T> T join(Connection connection, String place, @Nullable WakeUp wakeUp, Call<T> call)
      throws SQLException {
    T result = run(connection, place, call);
    if (wakeUp != null && !LocalWorkers.ALL.isEmpty()) {
      CommitActions.register(database.source(), connection, wakeUp);
    }
    return result;
  }

  private <T> T run(Connection connection, String place, Call<T> call) throws SQLException {
    QueueTable table = database.table(connection);
    database.requireSameServer(table);
    return call.run(table, place);
  }
}
