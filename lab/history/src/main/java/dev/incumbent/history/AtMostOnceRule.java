package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** S-9, and the converse of S-3: no write took effect twice, and no rejected write took effect. */
final class AtMostOnceRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    for (String storage : history.storages()) {
      Set<String> refused = new TreeSet<>();
      history
          .writes(storage, w -> w.outcome() == HistoryEvent.Outcome.REFUSED)
          .forEach(w -> refused.add(w.value()));
      Set<String> seen = new TreeSet<>();
      for (HistoryEvent.Committed effect : history.effects(storage)) {
        if (!seen.add(effect.value())) {
          violations.add(new Violation("S-9", storage + " took " + effect.value() + " twice"));
        }
        if (refused.contains(effect.value())) {
          violations.add(
              new Violation("S-9", storage + " refused " + effect.value() + " and took it"));
        }
      }
    }
    return violations;
  }
}
