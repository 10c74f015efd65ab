package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A reference model of the cluster's key-value store, with each key's history. It is built only
 * from the writes that took effect.
 */
final class KeyModel {
  /** A key's value from that log index on; empty if the key did not exist. */
  private record Revision(long index, Optional<Answer.Stored> stored) {}

  private final TreeMap<String, List<Revision>> keys = new TreeMap<>();
  private final TreeMap<ElectionName, TreeSet<Long>> holders = new TreeMap<>();
  private final TreeSet<String> writtenValues = new TreeSet<>();

  /** Includes the key in all later comparisons. */
  void track(String key) {
    history(key);
  }

  private List<Revision> history(String key) {
    return keys.computeIfAbsent(key, _ -> startingWith(0, Optional.empty()));
  }

  private static List<Revision> startingWith(long index, Optional<Answer.Stored> stored) {
    return new ArrayList<>(List.of(new Revision(index, stored)));
  }

  /** Call before an entry's writes: they may come from an earlier holder, or one that it grants. */
  void addHolders(List<ElectionEvent> events) {
    updateHolders(events, ElectionEvent.Kind.GRANTED, Set::add);
  }

  /** Call after an entry's writes: the leaderships that it ended may no longer write. */
  void removeHolders(List<ElectionEvent> events) {
    updateHolders(events, ElectionEvent.Kind.ENDED, Set::remove);
  }

  private interface Change {
    boolean apply(Set<Long> tokens, Long token);
  }

  private void updateHolders(List<ElectionEvent> events, ElectionEvent.Kind kind, Change change) {
    for (ElectionEvent event : events) {
      if (event.kind() == kind) {
        change.apply(
            holders.computeIfAbsent(event.election(), _ -> new TreeSet<>()),
            event.token().orElseThrow().value());
      }
    }
  }

  /** Applies a write that took effect at that log index. */
  void apply(Operation operation, long version, long index) {
    if (operation instanceof Operation.Put put) {
      checkHolder(put.election(), put.token(), operation);
      if (!writtenValues.add(put.value().toUtf8())) {
        throw new ViolationException("I4", put + " took effect twice");
      }
      checkVersionGrows(put.key(), version, operation);
      addRevision(put.key(), index, stored(put, version));
    } else if (operation instanceof Operation.Delete delete) {
      checkHolder(delete.election(), delete.token(), operation);
      addRevision(delete.key(), index, Optional.empty());
    }
  }

  private static Optional<Answer.Stored> stored(Operation.Put put, long version) {
    return Optional.of(new Answer.Stored(put.value(), version, put.election(), put.token()));
  }

  private void checkHolder(ElectionName election, FencingToken token, Operation operation) {
    Set<Long> allowed = holders.getOrDefault(election, new TreeSet<>());
    if (!allowed.contains(token.value())) {
      throw new ViolationException(
          "I1", operation + " took effect, and those who hold are " + allowed);
    }
  }

  private void checkVersionGrows(String key, long version, Operation operation) {
    long before = current(key).map(Answer.Stored::version).orElse(0L);
    if (version <= before) {
      throw new ViolationException(
          "I4", operation + " has version " + version + " after " + before);
    }
  }

  private void addRevision(String key, long index, Optional<Answer.Stored> stored) {
    history(key).add(new Revision(index, stored));
  }

  private Optional<Answer.Stored> current(String key) {
    return at(key, Long.MAX_VALUE);
  }

  /** The key's value after the entry at that log index. */
  Optional<Answer.Stored> at(String key, long index) {
    List<Revision> revisions = keys.getOrDefault(key, List.of());
    for (int i = revisions.size() - 1; i >= 0; i--) {
      if (revisions.get(i).index() <= index) {
        return revisions.get(i).stored();
      }
    }
    return Optional.empty();
  }

  /** I4: the state has lost no write, and contains none that never took effect. */
  void checkMatches(CoordinatorState state) {
    checkMatchesAt(state, Long.MAX_VALUE);
  }

  /** A backup must match the model at the backup's index. */
  void checkBackup(CoordinatorState backup) {
    checkMatchesAt(backup, backup.index());
  }

  private void checkMatchesAt(CoordinatorState state, long index) {
    for (String key : keys.keySet()) {
      Optional<Answer.Stored> actual = state.value(key);
      Optional<Answer.Stored> expected = at(key, index);
      if (!actual.equals(expected)) {
        throw new ViolationException(
            "I4", "key '" + key + "' holds " + actual + " and should hold " + expected);
      }
    }
  }

  /** Resets the model to a restored state, in which no election has a holder. */
  void onRestore(CoordinatorState state) {
    holders.clear();
    writtenValues.clear();
    keys.replaceAll((key, _) -> startingWith(state.index(), state.value(key)));
  }
}
