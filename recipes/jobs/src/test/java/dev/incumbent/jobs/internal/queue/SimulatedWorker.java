package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Request;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueuePlan.Outcome;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@link QueueWorker} under one leadership of a slot. After it has been replaced, it continues as a
 * paused process would, until it notices.
 */
final class SimulatedWorker {
  private static final long POLL_MILLIS = 1_000;

  final Claim slot;
  final List<SimulatedAttempt> attempts = new ArrayList<>();
  private final QueueSimulation world;
  private final QueueDispatcher dispatcher;
  private long pollAt;
  private boolean knowsLoss;

  SimulatedWorker(QueueSimulation world, String name) {
    this.world = world;
    slot = new Claim(name, world.table.claimFence(name), 0);
    dispatcher = new QueueDispatcher(name, slot.token(), world.threads);
  }

  boolean knowsLoss() {
    return knowsLoss;
  }

  void wake(Change change) {
    QueueRow row = change.row();
    if (row != null && row.claim() == null && row.due() != null) {
      dispatcher.wake(row.id().job(), row.due(), world.now);
    }
  }

  void step() {
    knowsLoss |= !world.table.admits(slot) && world.random.nextInt(12) == 0;
    if (!attempts.isEmpty() && world.random.nextInt(4) > 0) {
      SimulatedAttempt attempt = world.pick(attempts);
      attempt.step();
      if (attempt.hasEnded()) {
        attempts.remove(attempt);
        dispatcher.ended(attempt.claimed);
      }
    } else if (world.now >= pollAt) {
      poll();
    } else if (!knowsLoss) {
      Map<String, Integer> names = world.batchSizes;
      dispatcher
          .nextClaim(names, names.size(), world.threads, world.randomId(), world.now)
          .ifPresent(this::claim);
    }
  }

  private void poll() {
    pollAt = world.now + POLL_MILLIS;
    var found = dispatcher.polled(world.table.poll(world.now), world.batchSizes.keySet());
    attempts.forEach(it -> it.stopIfGone(found.gone()));
    found
        .orphans()
        .forEach((row, mayHaveStarted) -> {
          var _ = store(row, it -> QueuePlan.rescued(it, mayHaveStarted, world.now));
        });
    found.stalled().stream().filter(world::isVacant).forEach(this::rescueAll);
  }

  /** Wins a slot that it does not need. */
  private void rescueAll(String name) {
    var other = new SimulatedWorker(world, name);
    for (Held row : world.table.poll(world.now).held()) {
      if (row.claim().slot().equals(name)) {
        var _ = other.store(row, it -> QueuePlan.rescued(it, true, world.now));
      }
    }
  }

  private void claim(Request request) {
    List<Claimed> rows = world.table.claim(request, world.now, world.flushesClaims());
    QueueInvariants.require(
        rows.isEmpty() || world.table.admits(slot), "Q-3: a replaced worker has claimed", rows);
    if (world.fault(15)) {
      dispatcher.claimLost(request);
      return;
    }
    var dispatch = dispatcher.claimed(request, rows, world.now);
    dispatch.attempts().forEach(it -> attempts.add(new SimulatedAttempt(world, this, it)));
    QueueInvariants.require(attempts.size() <= world.threads, "claimed ahead", rows);
    dispatch
        .surplus()
        .forEach((row, outcome) -> {
          var _ = store(row, outcome, 0);
        });
  }

  boolean store(QueueRow row, Outcome outcome, long claimedAt) {
    return store(
        Held.of(row),
        stored -> {
          noteIfGivenUp(row, outcome, claimedAt);
          return QueuePlan.ended(row, stored, outcome, world.now);
        });
  }

  void noteIfGivenUp(QueueRow row, Outcome outcome, long claimedAt) {
    if (outcome.state() != RunState.RETRYING && outcome.state() != RunState.MISSED) {
      world.invariants.settled(row, claimedAt);
    }
  }

  /** One fenced transaction. Returns whether the row is written or has lost its claim. */
  boolean store(Held held, Function<QueueRow, Change> decision) {
    Optional<QueueRow> stored = world.table.findHeld(held);
    if (!world.table.admits(slot) || world.fault(10)) {
      return false;
    } else if (stored.isEmpty() || world.table.isLocked(held.id())) {
      return stored.isEmpty();
    }
    ModelQueueTable.Transaction transaction = world.table.new Transaction(slot);
    Change change = decision.apply(stored.get());
    transaction.writes.put(held.id(), change);
    wake(change);
    return transaction.commit();
  }
}
