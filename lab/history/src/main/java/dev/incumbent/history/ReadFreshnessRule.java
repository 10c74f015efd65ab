package dev.incumbent.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A read that claims to be linearizable returns a position at least as new as that of every write
 * or linearizable read that returned before it was called.
 */
final class ReadFreshnessRule implements Rule {
  /** The position that an operation returned, and when it returned. */
  private record Observation(long returnNanos, long position, String process) {}

  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    for (String storage : history.storages()) {
      List<HistoryEvent.Read> reads =
          history.all(HistoryEvent.Read.class).stream()
              .filter(r -> r.linearizable() && r.storage().equals(storage))
              .sorted(Comparator.comparingLong(HistoryEvent.Read::callNanos))
              .toList();
      violations.addAll(check(reads, observations(history, storage, reads)));
    }
    return violations;
  }

  private static List<Observation> observations(
      History history, String storage, List<HistoryEvent.Read> reads) {
    List<Observation> observations = new ArrayList<>();
    reads.forEach(
        r -> observations.add(new Observation(r.returnNanos(), r.position(), r.process())));
    history
        .writes(storage, w -> w.outcome() == HistoryEvent.Outcome.OK && w.position().isPresent())
        .forEach(w ->
            observations.add(
                new Observation(w.returnNanos(), w.position().orElseThrow(), w.process())));
    observations.sort(Comparator.comparingLong(Observation::returnNanos));
    return observations;
  }

  private static List<Violation> check(List<HistoryEvent.Read> byCall, List<Observation> byReturn) {
    List<Violation> violations = new ArrayList<>();
    Observation newest = new Observation(0, 0, "nobody");
    int next = 0;
    for (HistoryEvent.Read read : byCall) {
      while (next < byReturn.size() && byReturn.get(next).returnNanos() < read.callNanos()) {
        Observation earlier = byReturn.get(next++);
        newest = earlier.position() > newest.position() ? earlier : newest;
      }
      if (read.position() < newest.position()) {
        violations.add(
            new Violation(
                "S-10",
                read.process()
                    + " read position "
                    + read.position()
                    + " as linearizable, after "
                    + newest.process()
                    + " had been shown "
                    + newest.position()));
      }
    }
    return violations;
  }
}
