package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * S-8: every acknowledged write is in the store. If the store's whole commit order was read, it
 * contains the write. If only its last write was read, no acknowledged position is beyond that one,
 * and no two writes were acknowledged with the same position.
 */
final class DurabilityRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    return lost(history).stream()
        .map(w -> new Violation("S-8", w.storage() + " acknowledged " + w.value() + " and lost it"))
        .toList();
  }

  static List<HistoryEvent.Write> lost(History history) {
    List<HistoryEvent.Write> lost = new ArrayList<>();
    for (String storage : history.storages()) {
      List<HistoryEvent.Write> acknowledged =
          history.writes(storage, w -> w.outcome() == HistoryEvent.Outcome.OK);
      List<HistoryEvent.Committed> committed =
          history.all(HistoryEvent.Committed.class).stream()
              .filter(c -> c.storage().equals(storage))
              .toList();
      boolean allHavePositions = acknowledged.stream().allMatch(w -> w.position().isPresent());
      lost.addAll(
          allHavePositions
              ? byPosition(acknowledged, committed)
              : byValue(acknowledged, committed));
    }
    return lost;
  }

  private static List<HistoryEvent.Write> byValue(
      List<HistoryEvent.Write> acknowledged, List<HistoryEvent.Committed> committed) {
    Set<String> values = new TreeSet<>();
    committed.forEach(c -> values.add(c.value()));
    return acknowledged.stream().filter(w -> !values.contains(w.value())).toList();
  }

  private static List<HistoryEvent.Write> byPosition(
      List<HistoryEvent.Write> acknowledged, List<HistoryEvent.Committed> committed) {
    Map<Long, String> valueByPosition = new TreeMap<>();
    committed.forEach(c -> valueByPosition.put(c.position(), c.value()));
    long last = committed.stream().mapToLong(HistoryEvent.Committed::position).max().orElse(0);
    List<HistoryEvent.Write> lost = new ArrayList<>();
    for (HistoryEvent.Write write : acknowledged) {
      long position = write.position().orElseThrow();
      String other = valueByPosition.putIfAbsent(position, write.value());
      if (position > last || (other != null && !other.equals(write.value()))) {
        lost.add(write);
      }
    }
    return lost;
  }
}
