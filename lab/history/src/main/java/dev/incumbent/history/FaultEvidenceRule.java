package dev.incumbent.history;

import java.util.List;

/** Every injected fault must have evidence that it took effect, or the run proves nothing. */
final class FaultEvidenceRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    return history.all(HistoryEvent.Fault.class).stream()
        .filter(f -> f.evidence().isEmpty())
        .map(f ->
            new Violation(
                "EVIDENCE", f.kind() + " of " + f.target() + " cannot be shown to have happened"))
        .toList();
  }
}
