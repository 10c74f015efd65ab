package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks a recorded history against the rules of {@code docs/spec.md}. It knows nothing about the
 * program that produced the history, or about bugs seeded in it.
 *
 * <p>Pure: it uses no thread, clock or I/O, and equal histories give equal verdicts.
 */
public final class Checker {
  private static final List<Rule> RULES =
      List.of(
          new MonotonicTokenRule(),
          new FencingRule(),
          new ClaimBeforeWorkRule(),
          new StopBeforeReleaseRule(),
          new LeaseExpiryRule(),
          new DurabilityRule(),
          new AtMostOnceRule(),
          new QuorumRule(),
          new ReadFreshnessRule(),
          new LinearizabilityRule(),
          new SingleEndRule(),
          new ObserverOrderRule(),
          new LeaseExclusionRule(),
          new CommandTerminationRule(),
          new RaftTermRule(),
          new RecoveryRule(),
          new ProgressRule(),
          new StableLeadershipRule(),
          new HerdAndLivelockRule(),
          new FaultEvidenceRule());

  private Checker() {}

  /** Checks every rule and returns the verdict. */
  public static Verdict judge(History history) {
    List<Violation> violations = new ArrayList<>();
    RULES.forEach(rule -> violations.addAll(rule.check(history)));
    List<Long> tokens = history.grants().stream().map(HistoryEvent.Granted::token).toList();
    long attempted = 0;
    long accepted = 0;
    long overlaps = 0;
    for (String storage : history.storages()) {
      List<HistoryEvent.Write> stale = FencingRule.staleWrites(history, storage);
      attempted += stale.size();
      accepted += stale.stream().filter(w -> FencingRule.tookEffect(history, w)).count();
      overlaps += FencingRule.outOfOrder(history, storage).size();
    }
    return new Verdict(
        tokens, attempted, accepted, DurabilityRule.lost(history).size(), overlaps, violations);
  }
}
