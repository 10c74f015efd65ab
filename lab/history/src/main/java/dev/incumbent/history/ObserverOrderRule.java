package dev.incumbent.history;

import dev.incumbent.history.HistoryEvent.Observed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * I13: an observer receives events in order and without gaps, or else a resync. The expected events
 * are those that any observer received, and no two observers receive different events for the same
 * position.
 */
final class ObserverOrderRule implements Rule {
  private record Position(long index, int ordinal) implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::index).thenComparingInt(Position::ordinal);

    static Position of(Observed observed) {
      return new Position(observed.index(), observed.ordinal());
    }

    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return index + "." + ordinal;
    }
  }

  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    NavigableMap<Position, String> events = new TreeMap<>();
    Map<String, List<Observed>> byObserver = new TreeMap<>();
    for (Observed observed : history.all(Observed.class)) {
      byObserver.computeIfAbsent(observed.observer(), _ -> new ArrayList<>()).add(observed);
      if (!observed.resync() && !agrees(observed, events)) {
        violations.add(
            violation(
                observed,
                "was told " + observed.what() + " at " + Position.of(observed) + ", not all were"));
      }
    }
    byObserver.values().forEach(observed -> violations.addAll(check(observed, events)));
    return violations;
  }

  private static boolean agrees(Observed observed, NavigableMap<Position, String> events) {
    return events
        .merge(Position.of(observed), observed.what(), (first, _) -> first)
        .equals(observed.what());
  }

  private static List<Violation> check(
      List<Observed> inOrder, NavigableMap<Position, String> events) {
    List<Violation> violations = new ArrayList<>();
    if (!inOrder.getFirst().resync()) {
      violations.add(violation(inOrder.getFirst(), "was told an event before the first resync"));
    }
    Position last = Position.of(inOrder.getFirst());
    for (Observed observed : inOrder.subList(1, inOrder.size())) {
      Position at = Position.of(observed);
      if (!observed.resync() && at.compareTo(last) <= 0) {
        violations.add(violation(observed, "was told " + at + " after " + last));
      } else if (!observed.resync() && !events.subMap(last, false, at, false).isEmpty()) {
        String missed = events.subMap(last, false, at, false).toString();
        violations.add(
            violation(observed, "was told " + at + " right after " + last + ": " + missed));
      }
      last = at;
    }
    return violations;
  }

  private static Violation violation(Observed observed, String what) {
    return new Violation("I13", observed.observer() + " " + what);
  }
}
