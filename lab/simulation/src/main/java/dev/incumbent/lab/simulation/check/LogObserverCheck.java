package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.ElectionEvent;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks I13 on a cluster, where the log puts all events in one order. */
final class LogObserverCheck implements ObserverCheck {
  private final TreeSet<ElectionEvent.Position> positions = new TreeSet<>();
  private final TreeMap<String, ElectionEvent.Position> lastSeen = new TreeMap<>();

  void onEvents(List<ElectionEvent> events) {
    events.forEach(event -> positions.add(event.position()));
  }

  @Override
  public void onResync(String observer, ElectionEvent.Position at) {
    lastSeen.put(observer, at);
  }

  @Override
  public void onEvent(String observer, ElectionEvent event) {
    ElectionEvent.Position last = lastSeen.put(observer, event.position());
    if (last == null) {
      return;
    }
    ElectionEvent.Position next = positions.higher(last);
    if (next == null || !next.equals(event.position())) {
      throw new ViolationException(
          "I13", observer + " has seen " + last + ", is to see " + next + " and is told " + event);
    }
  }
}
