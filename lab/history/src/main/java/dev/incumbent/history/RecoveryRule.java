package dev.incumbent.history;

import java.util.List;

/**
 * L-2: within the bound after a fault is healed, a new write to the coordinator's key-value store
 * is acknowledged.
 */
final class RecoveryRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    List<HistoryEvent.Write> acknowledged =
        history.writes(QuorumRule.COORDINATOR_STORAGE, w -> w.outcome() == HistoryEvent.Outcome.OK);
    return history.all(HistoryEvent.Healed.class).stream()
        .filter(healed -> acknowledged.stream().noneMatch(w -> succeededInTime(healed, w)))
        .map(healed ->
            new Violation(
                "L-2",
                "no write was called and acknowledged within "
                    + healed.boundNanos() / 1_000_000
                    + " ms of a heal"))
        .toList();
  }

  private static boolean succeededInTime(HistoryEvent.Healed healed, HistoryEvent.Write write) {
    return write.callNanos() > healed.atNanos()
        && write.returnNanos() - healed.atNanos() < healed.boundNanos();
  }
}
