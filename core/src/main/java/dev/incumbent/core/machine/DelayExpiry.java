package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.election.ElectionName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies the expiry of a {@link Delay}.
 *
 * <p>Guarantees: S-1 (a restored cluster grants nothing until its hold-off has passed, and raises
 * of the floor are counted). As in lease rule 3, an expiry decided in another term has no effect.
 */
final class DelayExpiry {
  private final StateTransaction transaction;
  private final Leaderships leaderships;

  DelayExpiry(StateTransaction transaction, Leaderships leaderships) {
    this.transaction = transaction;
    this.leaderships = leaderships;
  }

  void elapsed(Command.Elapsed command) {
    if (command.term() != transaction.term()) {
      return;
    }
    Delay delay = command.delay();
    Optional<ElectionRecord> election = delay.election().flatMap(transaction::election);
    switch (delay.kind()) {
      case HOLD_OFF -> endHoldOff();
      case LOCK -> election.ifPresent(e -> endLock(e, delay.token()));
      case RAISE ->
          election.ifPresent(
              e -> transaction.put(e.withConditions(e.conditions().withoutRaise(delay.token()))));
    }
  }

  private void endHoldOff() {
    if (transaction.totals().heldOff()) {
      transaction.set(transaction.totals().withHeldOff(false));
      for (ElectionRecord election : transaction.tables().elections().values()) {
        leaderships.grantNext(election.name());
      }
    }
  }

  private void endLock(ElectionRecord election, long token) {
    if (election
        .conditions()
        .lockDelay()
        .filter(lock -> lock.token().value() == token)
        .isPresent()) {
      transaction.put(
          election.withConditions(election.conditions().withLockDelay(Optional.empty())));
      leaderships.grantNext(election.name());
    }
  }

  /** The hold-off of a restored cluster, if it is running. It lasts one configured maximum TTL. */
  static Optional<Delay.Running> holdOff(StateConfig config, StateTables.Totals totals) {
    return totals.heldOff()
        ? Optional.of(new Delay.Running(Delay.holdOff(), config.maxTtl().toMillis()))
        : Optional.empty();
  }

  /** All running delays, in order. */
  static List<Delay.Running> running(
      StateConfig config, StateTables tables, StateTables.Totals totals) {
    List<Delay.Running> running = new ArrayList<>();
    holdOff(config, totals).ifPresent(running::add);
    for (ElectionName name : tables.notable().values()) {
      ElectionConditions conditions = tables.election(name).orElseThrow().conditions();
      conditions
          .lockDelay()
          .ifPresent(lock ->
              running.add(
                  new Delay.Running(Delay.lock(name, lock.token().value()), lock.millis())));
      for (long token : conditions.raises()) {
        running.add(new Delay.Running(Delay.raise(name, token), TokenFloor.RAISE_COUNTS_MILLIS));
      }
    }
    return running;
  }
}
