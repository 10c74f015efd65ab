package dev.incumbent.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * S-4: a leadership's work starts only after every fence was claimed with its token. The fences of
 * an election are all stores that were ever claimed or written to in it. Counting only claims would
 * miss a leader that never claims.
 */
final class ClaimBeforeWorkRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    List<HistoryEvent.Claimed> claims = history.all(HistoryEvent.Claimed.class);
    Map<String, Set<String>> fences = fencesByElection(history);
    for (HistoryEvent.Elected elected : history.all(HistoryEvent.Elected.class)) {
      Set<String> missing = new TreeSet<>(fences.getOrDefault(elected.election(), Set.of()));
      claims.stream()
          .filter(c -> c.election().equals(elected.election()) && c.token() == elected.token())
          .filter(c -> c.atNanos() <= elected.atNanos())
          .forEach(c -> missing.remove(c.storage()));
      for (String storage : missing) {
        violations.add(
            new Violation(
                "S-4",
                elected.process()
                    + " began its work with token "
                    + elected.token()
                    + " before it had claimed "
                    + storage));
      }
    }
    return violations;
  }

  private static Map<String, Set<String>> fencesByElection(History history) {
    Map<String, Set<String>> fences = new HashMap<>();
    for (HistoryEvent.Claimed claim : history.all(HistoryEvent.Claimed.class)) {
      fences.computeIfAbsent(claim.election(), _ -> new TreeSet<>()).add(claim.storage());
    }
    for (HistoryEvent.Write write : history.all(HistoryEvent.Write.class)) {
      fences.computeIfAbsent(write.election(), _ -> new TreeSet<>()).add(write.storage());
    }
    return fences;
  }
}
