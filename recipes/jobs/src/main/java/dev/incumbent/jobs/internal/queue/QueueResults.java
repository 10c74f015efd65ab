package dev.incumbent.jobs.internal.queue;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.internal.queue.LocalWorkers.WakeUp;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.queue.QueueTable.Locked;
import dev.incumbent.jobs.internal.table.JobTable;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows that a slot has claimed. Each write compares the claim, so it is also right after
 * a commit whose outcome is unknown, and never waits for a lock.
 *
 * <p>Threads: thread-safe.
 */
record QueueResults(QueueDatabase database, FencedDataSource fenced, Leadership slot) {
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 500;

  interface Decision {
    Change decide(QueueRow stored, long now);
  }

  /** Writes those of one claim's rows that it can lock, and returns what it wrote. */
  static Map<RowId, Change> write(
      QueueTable table, Collection<RowId> ids, Claim claim, Decision decision) throws SQLException {
    Map<RowId, Change> changes = new LinkedHashMap<>();
    Map<RowId, Change> different = new LinkedHashMap<>();
    for (Locked locked : table.findHeld(ids, claim, true)) {
      Change change = decision.decide(locked.row(), locked.now());
      changes.put(locked.row().id(), change);
      if (!change.equals(Change.to(locked.row()))) {
        different.put(locked.row().id(), change);
      }
    }
    table.write(different);
    return changes;
  }

  /** Tells the worker when the rows that it has freed are due. */
  static void wake(Collection<Change> changes) {
    for (Change change : changes) {
      QueueRow row = change.row();
      if (row != null && row.claim() == null && row.due() != null) {
        new WakeUp(row.id().job(), row.due()).run();
      }
    }
  }

  /** One fenced transaction. A row that is locked, or has lost its claim, is not in the result. */
  Map<RowId, Change> tryStore(Collection<RowId> ids, Claim claim, Decision decision)
      throws SQLException {
    Map<RowId, Change> changes =
        database.fenced(fenced, slot, it -> write(it, ids, claim, decision));
    wake(changes.values());
    return changes;
  }

  /** Frees rows that have no attempt. The fence proves that their claimant was replaced (S-4). */
  void rescue(Map<Held, Boolean> orphans) throws SQLException {
    Map<Claim, List<Held>> byClaim =
        orphans.keySet().stream().collect(Collectors.groupingBy(Held::claim));
    for (List<Held> rows : byClaim.values()) {
      var _ =
          tryStore(
              rows.stream().map(Held::id).toList(),
              rows.getFirst().claim(),
              (row, now) -> QueuePlan.rescued(row, orphans.getOrDefault(Held.of(row), true), now));
    }
  }

  /**
   * Tries until each row is written or has lost its claim, for as long as the slot is held.
   *
   * @param mayRetry asked after each try that leaves a row
   * @throws SQLException if it gives up
   */
  Map<RowId, Change> store(
      Collection<RowId> ids, Claim claim, Decision decision, BooleanSupplier mayRetry)
      throws SQLException, InterruptedException {
    Map<RowId, Change> stored = new LinkedHashMap<>();
    Set<RowId> left = new LinkedHashSet<>(ids);
    boolean isAscii = false;
    boolean hasWarned = false;
    for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      Exception problem = null;
      try {
        stored.putAll(tryStore(left, claim, isAscii ? inAscii(decision) : decision));
        left.removeAll(stored.keySet());
        if (left.isEmpty() || database.onRows(it -> it.findHeld(left, claim, false)).isEmpty()) {
          return stored;
        }
      } catch (SQLException | RuntimeException e) {
        isAscii |= e instanceof SQLException error && SqlStates.isRejectedText(error);
        problem = e;
        if (pause == MAX_PAUSE_MILLIS && !hasWarned) {
          hasWarned = true;
          // The error can quote the row, and so its payload.
          LOG.log(
              Level.WARNING,
              "The result of queued job %s cannot be stored (%s), and this replica keeps trying."
                  .formatted(
                      left.iterator().next(),
                      e instanceof SQLException error ? "SQL state " + error.getSQLState() : e));
        }
      }
      if (slot.remaining().isZero() || !mayRetry.getAsBoolean()) {
        throw new SQLException("The slot has ended, or the replica is shutting down.", problem);
      }
      Thread.sleep(pause);
    }
  }

  /** For an error whose text the database's encoding cannot hold. */
  private static Decision inAscii(Decision decision) {
    UnaryOperator<@Nullable QueueRow> convert =
        it ->
            it == null
                ? null
                : it.with(it.run().marked(it.run().mark(), JobTable.toAscii(it.run().detail())));
    return (row, now) -> {
      Change change = decision.decide(row, now);
      return new Change(convert.apply(change.row()), convert.apply(change.aside()));
    };
  }
}
