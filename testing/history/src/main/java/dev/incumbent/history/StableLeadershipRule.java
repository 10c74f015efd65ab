package dev.incumbent.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * I12: no leadership ends without a cause. The valid causes are a handover request (one per
 * handover), an operator's action, a fault that affects the holder or all candidates, and missed
 * heartbeats of the holder's process or of a node shortly before the end was seen.
 *
 * <p>Only checks histories that record their disturbances.
 */
final class StableLeadershipRule implements Rule {
  /** How long after missed heartbeats the resulting end may be seen: one TTL plus delivery time. */
  private static final long LAG_NANOS = 5_000_000_000L;

  private static final String HANDED_OVER = "handed-over";
  private static final Set<String> OPERATOR_REASONS =
      Set.of("revoked", "restored", "confirmed-dead");

  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    if (history.all(HistoryEvent.Disturbed.class).isEmpty()) {
      return violations;
    }
    Map<String, Integer> requestedHandovers = new TreeMap<>();
    history
        .all(HistoryEvent.HandoverAsked.class)
        .forEach(a -> requestedHandovers.merge(a.election(), 1, Integer::sum));
    for (HistoryEvent.Ended ended : history.all(HistoryEvent.Ended.class)) {
      boolean handedOver =
          ended.reason().equals(HANDED_OVER)
              && requestedHandovers.merge(ended.election(), -1, Integer::sum) >= 0;
      if (!handedOver
          && !OPERATOR_REASONS.contains(ended.reason())
          && !isExplained(history, ended)) {
        violations.add(violation(history, ended));
      }
    }
    return violations;
  }

  private static boolean isExplained(History history, HistoryEvent.Ended ended) {
    String holder = holder(history, ended);
    long seen = ended.seenNanos();
    boolean disturbed =
        history.all(HistoryEvent.Disturbed.class).stream()
            .filter(d -> d.fromNanos() <= seen && seen <= d.toNanos())
            .anyMatch(d -> canAffect(d, holder));
    return disturbed
        || history.all(HistoryEvent.Silent.class).stream()
            .filter(s -> s.fromNanos() <= seen && seen <= s.toNanos() + LAG_NANOS)
            .anyMatch(s -> s.who().startsWith(holder + ".") || isNode(history, s.who()));
  }

  private static boolean canAffect(HistoryEvent.Disturbed disturbed, String holder) {
    return disturbed.whose().contains("*") || disturbed.whose().contains(holder);
  }

  private static boolean isNode(History history, String who) {
    return history.all(HistoryEvent.RaftTerm.class).stream().anyMatch(t -> t.node().equals(who));
  }

  /** Returns the name of the candidate that held the leadership. */
  private static String holder(History history, HistoryEvent.Ended ended) {
    return history.all(HistoryEvent.Granted.class).stream()
        .filter(g -> g.election().equals(ended.election()) && g.grant().equals(ended.grant()))
        .map(HistoryEvent.Granted::candidate)
        .findFirst()
        .orElse("");
  }

  private static Violation violation(History history, HistoryEvent.Ended ended) {
    String holder = holder(history, ended);
    return new Violation(
        "I12",
        "token "
            + ended.token()
            + " of "
            + ended.election()
            + ", held by "
            + holder
            + ", ended ("
            + ended.reason()
            + ") without a cause"
            + lastCause(history, holder, ended.seenNanos()));
  }

  /**
   * Names the last fault that could have caused the end, to distinguish late from spurious ends.
   */
  private static String lastCause(History history, String holder, long seenNanos) {
    return history.all(HistoryEvent.Disturbed.class).stream()
        .filter(d -> d.toNanos() < seenNanos && canAffect(d, holder))
        .max(Comparator.comparingLong(HistoryEvent.Disturbed::toNanos))
        .map(d -> ", " + (seenNanos - d.toNanos()) / 1_000_000 + " ms too late for " + d.what())
        .orElse("");
  }
}
