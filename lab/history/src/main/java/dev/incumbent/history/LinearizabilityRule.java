package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * S-10: each register is linearizable, so every operation appears to take effect atomically between
 * its call and its return. This detects a stale read, a lost acknowledged write, a rejected write
 * that becomes visible, and a write that takes effect twice.
 */
final class LinearizabilityRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    Map<String, List<HistoryEvent.RegisterUse>> byRegister = new TreeMap<>();
    for (HistoryEvent.RegisterUse operation : history.all(HistoryEvent.RegisterUse.class)) {
      byRegister.computeIfAbsent(operation.register(), _ -> new ArrayList<>()).add(operation);
    }
    List<Violation> violations = new ArrayList<>();
    byRegister.forEach((register, operations) ->
        new LinearizationSearch(RegisterSteps.of(operations))
            .findViolation()
            .map(reason -> new Violation("S-10", register + ": " + reason))
            .ifPresent(violations::add));
    return violations;
  }
}
