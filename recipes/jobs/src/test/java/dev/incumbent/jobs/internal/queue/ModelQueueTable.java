package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Request;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The queue's table and the slots' fences, with row locks, transactions, and claims that a crash
 * loses. Each method stands for one statement of {@link QueueTable}.
 */
final class ModelQueueTable {
  /** A part of a statement that the simulation must miss if it is removed. */
  enum Mutation {
    NONE,
    CLAIM_WITHOUT_FENCE,
    NO_CLAIM_COMPARISON,
    DELETE_ALTHOUGH_DUE,
    NO_SIBLING_CHECK
  }

  /** Its writes lock their rows. */
  final class Transaction {
    final Map<RowId, Change> writes = new LinkedHashMap<>();
    final Claim fencedBy;

    /**
     * @param fencedBy null for a caller
     */
    Transaction(Claim fencedBy) {
      this.fencedBy = fencedBy;
      open.add(this);
    }

    boolean isOpen() {
      return open.contains(this);
    }

    /** Returns false if it was terminated. A commit also flushes all earlier claims. */
    boolean commit() {
      if (!open.remove(this)) {
        return false;
      }
      writes.forEach(ModelQueueTable.this::apply);
      if (!writes.isEmpty()) {
        unflushed.clear();
      }
      return true;
    }

    void rollback() {
      open.remove(this);
    }
  }

  final Map<RowId, QueueRow> rows = new LinkedHashMap<>();
  final Mutation mutation;
  private final Map<String, Long> fences = new HashMap<>();
  private final List<Transaction> open = new ArrayList<>();
  private final List<QueueRow> unflushed = new ArrayList<>();

  ModelQueueTable(Mutation mutation) {
    this.mutation = mutation;
  }

  private void apply(RowId id, Change change) {
    if (change.row() == null) {
      rows.remove(id);
    } else {
      rows.put(id, change.row());
    }
    if (change.aside() != null && rows.put(change.aside().id(), change.aside()) != null) {
      throw new AssertionError("A failed run has overwritten another: " + change.aside());
    }
  }

  boolean isLocked(RowId id) {
    for (Transaction transaction : open) {
      if (transaction.writes.containsKey(id)) {
        return true;
      }
    }
    return false;
  }

  /** Raises the fence, ends the predecessor's transactions, and returns the token (S-4). */
  long claimFence(String slot) {
    open.removeIf(it -> it.fencedBy != null && it.fencedBy.slot().equals(slot));
    unflushed.clear();
    return fences.merge(slot, 1L, Long::sum);
  }

  boolean admits(Claim claim) {
    return fences.get(claim.slot()) == claim.token();
  }

  void crash() {
    open.clear();
    unflushed.reversed().forEach(it -> rows.put(it.id(), it));
    unflushed.clear();
  }

  QueueDispatcher.Poll poll(long now) {
    Map<String, Long> earliest = new HashMap<>();
    Set<Held> held = new LinkedHashSet<>();
    for (QueueRow row : rows.values()) {
      if (row.claim() != null) {
        held.add(Held.of(row));
      } else if (row.due() != null) {
        earliest.merge(row.id().job(), row.due(), Math::min);
      }
    }
    return new QueueDispatcher.Poll(now, earliest, held);
  }

  List<Claimed> claim(Request request, long now, boolean flushes) {
    if (!admits(request.claim()) && mutation != Mutation.CLAIM_WITHOUT_FENCE) {
      return List.of();
    }
    List<QueueRow> picked =
        rows.values().stream()
            .filter(it -> it.claim() == null && it.due() != null && it.due() <= now)
            .filter(it -> it.id().job().equals(request.job()) && !isLocked(it.id()))
            .filter(it -> isAfter(it, request.after()))
            .sorted(Comparator.comparing(QueueRow::due).thenComparing(it -> it.id().key()))
            .limit(request.limit())
            .toList();
    List<Claimed> claimed = new ArrayList<>();
    for (QueueRow row : picked) {
      QueueRow taken = new QueueRow(row.id(), row.run(), row.repeat(), null, request.claim(), now);
      rows.put(row.id(), taken);
      unflushed.add(row);
      claimed.add(new Claimed(taken, row.due(), siblings(row.id()).findAny().isPresent(), ""));
    }
    if (flushes) {
      unflushed.clear();
    }
    return claimed;
  }

  private static boolean isAfter(QueueRow row, QueueDispatcher.Position position) {
    return row.due() > position.due()
        || (row.due() == position.due() && row.id().key().compareTo(position.key()) > 0);
  }

  private Stream<QueueRow> siblings(RowId id) {
    return rows.values().stream()
        .filter(it -> it.id().key().equals(id.key()) && it.id().aside() != id.aside())
        .filter(it -> it.id().job().equals(id.job()));
  }

  boolean hasRunningSibling(RowId id) {
    return mutation != Mutation.NO_SIBLING_CHECK && siblings(id).anyMatch(it -> it.claim() != null);
  }

  /** The row, if it still has that claim. */
  Optional<QueueRow> findHeld(Held held) {
    return Optional.ofNullable(rows.get(held.id()))
        .filter(it ->
            mutation == Mutation.NO_CLAIM_COMPARISON
                || (it.claim() != null && it.claim().id() == held.claim().id()));
  }

  /** Whether {@link QueueTable#deleteFinished} takes the row. */
  boolean isFinished(QueueRow row) {
    return row.repeat() == null && (row.due() == null || mutation == Mutation.DELETE_ALTHOUGH_DUE);
  }
}
