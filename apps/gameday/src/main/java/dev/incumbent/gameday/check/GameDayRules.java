package dev.incumbent.gameday.check;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the timeline against the rules that apply to every scenario. */
public final class GameDayRules {
  private GameDayRules() {}

  public static List<RuleResult> check(InitialState initial, List<TimelineEvent> events) {
    List<RuleResult> ruleResults = new ArrayList<>();
    ruleResults.add(tokensIncrease(initial, events));
    ruleResults.add(noOverlap(initial, events));
    leaseRespected(initial, events).ifPresent(ruleResults::add);
    return ruleResults;
  }

  private static RuleResult tokensIncrease(InitialState initial, List<TimelineEvent> events) {
    long last = initial.view().holder().map(h -> h.token().value()).orElse(0L);
    List<Long> tokens = new ArrayList<>(List.of(last));
    for (TimelineEvent event : events) {
      if (event.kind() == TimelineEvent.Kind.GRANTED) {
        tokens.add(event.token());
        if (event.token() <= last) {
          return RuleResult.of(
              "S-1", false, "token " + event.token() + " was granted after " + last);
        }
        last = event.token();
      }
    }
    return RuleResult.of("S-1", true, "tokens " + tokens);
  }

  /** Checks that each leadership in the coordinator's history ends before the next starts. */
  private static RuleResult noOverlap(InitialState initial, List<TimelineEvent> events) {
    long held = initial.view().holder().map(h -> h.token().value()).orElse(0L);
    for (TimelineEvent event : events) {
      if (event.kind() == TimelineEvent.Kind.RESYNC) {
        held = event.token();
      } else if (event.kind() == TimelineEvent.Kind.GRANTED && held != 0) {
        return RuleResult.of(
            "C-1", false, "token " + event.token() + " was granted while " + held + " was held");
      } else if (event.kind() == TimelineEvent.Kind.GRANTED) {
        held = event.token();
      } else if (event.kind() == TimelineEvent.Kind.ENDED && held != event.token()) {
        return RuleResult.of(
            "C-1", false, "token " + event.token() + " ended while " + held + " was held");
      } else if (event.kind() == TimelineEvent.Kind.ENDED) {
        held = 0;
      }
    }
    return RuleResult.of("C-1", true, "each leadership ended before the next one started");
  }

  /**
   * An unconfirmed end must not precede the lease expiry that was seen before the fault. Events are
   * observed late, so this check can detect a violation, but passing it proves little. A store does
   * not report the remaining lease, so there is nothing to check.
   */
  private static Optional<RuleResult> leaseRespected(
      InitialState initial, List<TimelineEvent> events) {
    Optional<ElectionView.Holder> holder = initial.view().holder();
    if (holder.isEmpty()
        || holder.get().revocation() != Revocation.AFTER_LEASE
        || initial.listed().leaseLeftMillis() < 0) {
      return Optional.empty();
    }
    long token = holder.get().token().value();
    return events.stream()
        .filter(m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == token)
        .filter(m -> m.text().endsWith("expired"))
        .findFirst()
        .map(end -> {
          long early = initial.leaseEndNanos() - end.atNanos();
          return RuleResult.of(
              "S-2",
              early <= 0,
              early <= 0
                  ? "it ended "
                      + -early / 1_000_000
                      + " ms after the initially observed lease expiry"
                  : "it ended "
                      + early / 1_000_000
                      + " ms before the initially observed lease expiry");
        });
  }
}
