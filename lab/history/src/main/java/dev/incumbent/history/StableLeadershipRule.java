package dev.incumbent.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * I12: no leadership ends without a cause. The valid causes are a handover request (one per
 * handover), an operator's action, a fault that affects the holder or all candidates, and missed
 * heartbeats of the holder's process or of a node shortly before the end was seen.
 *
 * <p>L-3: during a {@link HistoryEvent.Failover}, a node's silence is the fault itself, and no
 * cause. Only a gap that outlasts the holder's lease is one, unless a {@link
 * HistoryEvent.Sustained} fault forbids such a gap.
 *
 * <p>Only checks histories that record their disturbances.
 */
final class StableLeadershipRule implements Rule {
  /** How long after missed heartbeats the resulting end may be seen: one TTL plus delivery time. */
  private static final long LAG_NANOS = 5_000_000_000L;

  /** An abandoned leadership ends a further TTL after the holder gave it up. */
  private static final long ABANDONED_LAG_NANOS = 2 * LAG_NANOS;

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
    FailoverGaps gaps = new FailoverGaps(history);
    for (HistoryEvent.Ended ended : history.all(HistoryEvent.Ended.class)) {
      boolean handedOver =
          ended.reason().equals(HANDED_OVER)
              && requestedHandovers.merge(ended.election(), -1, Integer::sum) >= 0;
      if (!handedOver
          && !OPERATOR_REASONS.contains(ended.reason())
          && !isExplained(history, gaps, ended)) {
        violations.add(violation(history, gaps, ended));
      }
    }
    return violations;
  }

  private static boolean isExplained(History history, FailoverGaps gaps, HistoryEvent.Ended ended) {
    String holder = holder(history, ended);
    long seen = ended.seenNanos();
    boolean disturbed =
        history.all(HistoryEvent.Disturbed.class).stream()
            .filter(d -> d.fromNanos() <= seen && seen <= d.toNanos())
            .anyMatch(d -> canAffect(d, holder));
    long lagNanos = ended.reason().equals("abandoned") ? ABANDONED_LAG_NANOS : LAG_NANOS;
    return disturbed
        || failovers(history, seen, seen)
            .anyMatch(f -> allowsGap(history, f) && gaps.explains(f, holder, ended))
        || history.all(HistoryEvent.Silent.class).stream()
            .filter(s -> s.fromNanos() <= seen && seen <= s.toNanos() + lagNanos)
            .anyMatch(s -> s.who().startsWith(holder + ".") || isStallOfNode(history, s));
  }

  private static boolean allowsGap(History history, HistoryEvent.Failover failover) {
    return history.all(HistoryEvent.Sustained.class).stream()
        .filter(HistoryEvent.Sustained::keepsLeaderships)
        .noneMatch(s -> failover.fromNanos() <= s.fromNanos() && s.toNanos() <= failover.toNanos());
  }

  private static boolean isStallOfNode(History history, HistoryEvent.Silent silent) {
    return isNode(history, silent.who())
        && failovers(history, silent.fromNanos(), silent.toNanos()).findAny().isEmpty();
  }

  /** Returns the failovers that overlap an interval. */
  private static Stream<HistoryEvent.Failover> failovers(
      History history, long fromNanos, long toNanos) {
    return history.all(HistoryEvent.Failover.class).stream()
        .filter(f -> f.fromNanos() <= toNanos && fromNanos <= f.toNanos());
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

  private static Violation violation(History history, FailoverGaps gaps, HistoryEvent.Ended ended) {
    String holder = holder(history, ended);
    long seen = ended.seenNanos();
    String end =
        "token %d of %s, held by %s, ended (%s)"
            .formatted(ended.token(), ended.election(), holder, ended.reason());
    return failovers(history, seen, seen)
        .findFirst()
        .map(f ->
            new Violation(
                "L-3",
                "%s during %s, %s its longest gap was %d ms"
                    .formatted(
                        end,
                        f.what(),
                        allowsGap(history, f) ? "although" : "and",
                        gaps.longest(holder, f.fromNanos(), seen) / 1_000_000)))
        .orElseGet(() ->
            new Violation("I12", end + " without a cause" + lastCause(history, holder, seen)));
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
