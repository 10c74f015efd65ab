package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What callers were promised, kept apart from the table that must deliver it. */
final class QueueInvariants {
  /** A committed call whose payload has neither succeeded nor been given up since. */
  private record Owed(String payload, long step) {}

  private final Map<RowId, Owed> owed = new HashMap<>();
  private final Map<RowId, Long> cancelledAt = new HashMap<>();
  private final Set<String> committed = new HashSet<>();

  /** Each run's starts less its retries by an operator. A paused replica can start after those. */
  private final Map<String, Integer> starts = new HashMap<>();

  /** Counts the events, to order them. */
  private long step;

  long now() {
    return ++step;
  }

  private static RowId keyOf(QueueRow row) {
    return new RowId(row.id().job(), row.id().key());
  }

  /** An instant of a schedule is the same under a replaced schedule, until a cancellation. */
  private String runOf(QueueRow row) {
    return row.run().payload().isEmpty()
        ? keyOf(row) + " at " + row.run().scheduledFor()
        : keyOf(row) + " run " + row.run().id();
  }

  void enqueued(RowId id, String payload) {
    owed.put(id, new Owed(payload, now()));
  }

  void cancelled(RowId id) {
    owed.remove(id);
    cancelledAt.put(id, now());
  }

  /** An operator's retry allows another start. */
  void retried(QueueRow row) {
    starts.merge(runOf(row), -1, Integer::sum);
  }

  /** A handler that is not safe to repeat has started. */
  void started(QueueRow row) {
    require(
        starts.merge(runOf(row), 1, Integer::sum) <= 1,
        "Q-3: started twice, although it is not safe to repeat",
        row);
  }

  void committed(QueueRow row, long claimedAt) {
    require(committed.add(runOf(row)), "Q-2: committed twice", row);
    require(
        claimedAt > cancelledAt.getOrDefault(keyOf(row), 0L),
        "Q-2: committed after its cancellation",
        row);
    settled(row, claimedAt);
  }

  /** An attempt has succeeded, or the table has its run as failed or unknown. */
  void settled(QueueRow row, long claimedAt) {
    Owed debt = owed.get(row.id());
    if (debt != null && debt.step() < claimedAt && debt.payload().equals(row.run().payload())) {
      owed.remove(row.id());
    }
  }

  void requireOnePerKey(Stream<QueueRow> ableToCommit) {
    Set<RowId> keys = new HashSet<>();
    ableToCommit.forEach(it -> require(keys.add(keyOf(it)), "Q-3: two attempts can commit", it));
  }

  void requireSettled(Collection<QueueRow> rows) {
    rows.forEach(it -> require(it.isFailed(), "Q-4: still claimed or due", it));
    require(owed.isEmpty(), "Q-1: lost", owed);
  }

  static void require(boolean holds, String violation, Object subject) {
    if (!holds) {
      throw new AssertionError(violation + ": " + subject);
    }
  }
}
