package dev.incumbent.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A recorded history. The order of collection says nothing about the order of occurrence. */
public final class History {
  private final Map<Class<?>, List<HistoryEvent>> byType = new LinkedHashMap<>();

  public History(List<HistoryEvent> events) {
    events.forEach(e -> byType.computeIfAbsent(e.getClass(), _ -> new ArrayList<>()).add(e));
  }

  /** Returns all events of a type. */
  @SuppressWarnings("unchecked") // Each list holds only events of its key's type.
  public <E extends HistoryEvent> List<E> all(Class<E> type) {
    return Collections.unmodifiableList((List<E>) byType.getOrDefault(type, List.of()));
  }

  /** Returns all grants, in log order. */
  public List<HistoryEvent.Granted> grants() {
    return sorted(
        HistoryEvent.Granted.class, Comparator.comparingLong(HistoryEvent.Granted::position));
  }

  /** Returns the names of the stores that were written to. */
  public Set<String> storages() {
    Set<String> names = new TreeSet<>();
    all(HistoryEvent.Write.class).forEach(w -> names.add(w.storage()));
    all(HistoryEvent.Committed.class).forEach(c -> names.add(c.storage()));
    return names;
  }

  /** Returns the writes to a store that match the filter. */
  public List<HistoryEvent.Write> writes(String storage, Predicate<HistoryEvent.Write> filter) {
    return all(HistoryEvent.Write.class).stream()
        .filter(w -> w.storage().equals(storage))
        .filter(filter)
        .toList();
  }

  /**
   * Returns every write known to have taken effect in a store, in commit order: those found by the
   * final read, and those acknowledged with a position.
   */
  public List<HistoryEvent.Committed> effects(String storage) {
    List<HistoryEvent.Committed> effects = new ArrayList<>();
    Set<String> values = new TreeSet<>();
    for (HistoryEvent.Committed committed : all(HistoryEvent.Committed.class)) {
      if (committed.storage().equals(storage)) {
        effects.add(committed);
        values.add(committed.value());
      }
    }
    for (HistoryEvent.Write write : writes(storage, w -> w.position().isPresent())) {
      if (values.add(write.value())) {
        effects.add(
            new HistoryEvent.Committed(
                storage, write.election(), write.position().get(), write.token(), write.value()));
      }
    }
    effects.sort(Comparator.comparingLong(HistoryEvent.Committed::position));
    return effects;
  }

  private <E extends HistoryEvent> List<E> sorted(Class<E> type, Comparator<E> order) {
    return all(type).stream().sorted(order).toList();
  }
}
