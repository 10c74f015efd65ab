package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueuePlan.Outcome;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** {@link QueueAttempt}, one statement at a time. */
final class SimulatedAttempt {
  private enum Phase {
    ADMITTING,
    STARTING,
    RUNNING,
    COMMITTING,
    STORING,
    ENDED
  }

  final List<Claimed> claimed;
  private final QueueSimulation world;
  private final SimulatedWorker worker;
  private final QueuePlan plan;
  private final Claim claim;
  private final long claimedAt;
  private final Deque<Claimed> waiting;
  private final List<QueueRow> rows = new ArrayList<>();
  private final Map<QueueRow, Outcome> results = new LinkedHashMap<>();
  private Phase phase = Phase.ADMITTING;
  private ModelQueueTable.Transaction transaction;
  private boolean isStopped;

  SimulatedAttempt(QueueSimulation world, SimulatedWorker worker, List<Claimed> claimed) {
    this.world = world;
    this.worker = worker;
    this.claimed = claimed;
    plan = world.plan(claimed.getFirst().row().id().job());
    claim = claimed.getFirst().row().claim();
    claimedAt = world.invariants.now();
    waiting = new ArrayDeque<>(claimed);
  }

  boolean hasEnded() {
    return phase == Phase.ENDED;
  }

  private boolean isTransactional() {
    return plan.options().repeats().transactional();
  }

  Stream<QueueRow> ableToCommit() {
    return transaction == null || !transaction.isOpen()
        ? Stream.empty()
        : rows.stream().filter(it -> world.table.findHeld(Held.of(it)).isPresent());
  }

  void stopIfGone(Set<Held> gone) {
    isStopped |= claimed.stream().anyMatch(it -> gone.contains(Held.of(it.row())));
  }

  void kill() {
    if (transaction != null) {
      transaction.rollback();
    }
  }

  void step() {
    switch (phase) {
      case ADMITTING -> admit();
      case STARTING -> start();
      case RUNNING -> run();
      case COMMITTING -> commit();
      case STORING -> {
        results.entrySet().removeIf(it -> worker.store(it.getKey(), it.getValue(), claimedAt));
        phase = results.isEmpty() || worker.knowsLoss() ? Phase.ENDED : phase;
      }
      case ENDED -> {}
    }
  }

  private void admit() {
    QueueRow row = waiting.getFirst().row();
    Optional<Outcome> outcome = plan.admit(row, row.changedAt());
    boolean isDone = true;
    if (waiting.getFirst().hasSiblings() && world.table.hasRunningSibling(row.id())) {
      isDone = worker.store(row, Outcome.yielded(row), claimedAt);
    } else if (outcome.isEmpty()) {
      rows.add(row);
    } else {
      isDone =
          worker.store(
              Held.of(row),
              stored -> {
                Change change = QueuePlan.admitted(row, stored, outcome.get(), row.changedAt());
                Stream.ofNullable(change.row()).filter(it -> it.claim() != null).forEach(rows::add);
                worker.noteIfGivenUp(row, outcome.get(), claimedAt);
                return change;
              });
    }
    if (worker.knowsLoss()) {
      phase = Phase.ENDED;
    } else if (isDone && waiting.remove() != null && waiting.isEmpty()) {
      phase = rows.isEmpty() ? Phase.ENDED : Phase.STARTING;
    }
  }

  private void start() {
    if (isStopped || worker.knowsLoss()) {
      fail(End.NOT_STARTED);
    } else if (!isTransactional()) {
      rows.forEach(world.invariants::started);
      phase = Phase.RUNNING;
    } else if (world.table.admits(claim)) {
      transaction = world.table.new Transaction(claim);
      phase = Phase.RUNNING;
    } else {
      fail(End.FAILED);
    }
  }

  private void run() {
    if (isStopped) {
      fail(End.CUT_SHORT);
    } else if (world.fault(5)) {
      fail(world.pick(List.of(End.FAILED, End.FAILED, End.TIMED_OUT, End.CUT_SHORT)));
    } else if (!isTransactional()) {
      rows.forEach(it -> results.put(it, Outcome.success(it)));
      phase = Phase.STORING;
    } else if (!transaction.isOpen()) {
      fail(End.FAILED);
    } else if (complete()) {
      phase = Phase.COMMITTING;
    } else if (world.random.nextInt(3) == 0) {
      fail(End.CUT_SHORT);
    }
  }

  /** Locks what it can, and returns whether it has all rows. */
  private boolean complete() {
    for (QueueRow row : rows) {
      QueueRow stored = world.table.findHeld(Held.of(row)).orElse(null);
      if (stored != null && !world.table.isLocked(row.id())) {
        transaction.writes.put(
            row.id(),
            world.table.isFinished(stored)
                ? Change.DELETE
                : QueuePlan.ended(row, stored, Outcome.success(row), world.now));
      }
    }
    return transaction.writes.size() == rows.size();
  }

  private void commit() {
    if (world.fault(15) || !transaction.commit()) {
      fail(End.FAILED);
      return;
    }
    rows.forEach(it -> world.invariants.committed(it, claimedAt));
    if (world.fault(10)) {
      // The reply is lost.
      fail(End.FAILED);
    } else {
      transaction.writes.values().forEach(worker::wake);
      phase = Phase.ENDED;
    }
  }

  private void fail(End end) {
    kill();
    for (QueueRow row : rows) {
      results.put(
          row,
          rows.size() > 1
              ? plan.outcomeInBatch(row, end, Commits.NONE, "")
              : plan.outcome(row, end, Commits.NONE, ""));
    }
    phase = Phase.STORING;
  }
}
