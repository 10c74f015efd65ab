package dev.incumbent.history;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The result of checking a history.
 *
 * @param tokens every token granted, in log order
 * @param staleWritesAttempted writes that reached a store with a token older than its claimed one
 * @param staleWritesAccepted the stale writes that took effect
 * @param acknowledgedLost acknowledged writes that are missing from the store
 * @param overlaps committed writes that are out of token order
 */
public record Verdict(
    List<Long> tokens,
    long staleWritesAttempted,
    long staleWritesAccepted,
    long acknowledgedLost,
    long overlaps,
    List<Violation> violations) {
  public Verdict {
    tokens = List.copyOf(tokens);
    violations = List.copyOf(violations);
  }

  /** Whether no rule was violated. */
  public boolean clean() {
    return violations.isEmpty();
  }

  /** Returns the sorted, distinct ids of the violated rules. */
  public Set<String> rules() {
    Set<String> rules = new TreeSet<>();
    violations.forEach(v -> rules.add(v.rule()));
    return rules;
  }
}
