package dev.incumbent.lab.simulation.renewals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** A compare-and-set store that remembers every version, so that it can go back to any. */
final class VersionedStore {
  interface Listener {
    /** A write has arrived, and may still conflict or be delayed. */
    default void onArrival(Version current, Version next) {}

    default void onWrite(Version before, Version after, boolean quiet) {}

    /** These records are about to change outside the protocol. No client is notified. */
    default void onRollback(List<Version> restored, Rollback kind) {}
  }

  enum Rollback {
    /** The whole store goes back to one instant. */
    RESTORE,
    /** The same, and another server answers. */
    FAILOVER,
    ONE_RECORD
  }

  /** A version, and when it became the current one. */
  record Change(long atNanos, Version before, Version after) {}

  private final LongSupplier clock;
  private final TreeMap<String, Version> records = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private List<Listener> listeners = List.of();
  private String server = "server";

  VersionedStore(LongSupplier clock) {
    this.clock = clock;
  }

  void subscribe(Listener listener) {
    listeners = new ArrayList<>(listeners);
    listeners.add(listener);
  }

  void unsubscribe(Listener listener) {
    listeners = listeners.stream().filter(it -> it != listener).toList();
  }

  String server() {
    return server;
  }

  Version get(String name) {
    Version version = records.get(name);
    return version == null ? Version.absent(name) : version;
  }

  /** The records whose names follow {@code after}, in order. */
  List<Version> after(String after) {
    return records.tailMap(after, false).values().stream()
        .filter(it -> it.row.isPresent())
        .toList();
  }

  List<Change> changes() {
    return changes;
  }

  /** Whether that record has ever stored an election, even if a rollback has undone that. */
  boolean hasStoredElection(String name) {
    return changes.stream()
        .anyMatch(it -> it.after().name.equals(name) && it.after().hasElection());
  }

  /** The version that was current at that time. */
  Version at(String name, long nanos) {
    Version version = get(name);
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).atNanos() > nanos; i--) {
      version = changes.get(i).before().name.equals(name) ? changes.get(i).before() : version;
    }
    return version;
  }

  void announce(Version next) {
    Version current = get(next.name);
    listeners.forEach(it -> it.onArrival(current, next));
  }

  boolean compareAndSet(long ifVersion, Optional<String> onServer, Version next, boolean quiet) {
    Version before = get(next.name);
    if (before.number() != ifVersion || !onServer.orElse(server).equals(server)) {
      return false;
    }
    put(next);
    listeners.forEach(it -> it.onWrite(before, next, quiet));
    return true;
  }

  /** Undoes the last {@code count} changes. */
  void rollBack(int count, Rollback kind) {
    TreeMap<String, Version> earlier = new TreeMap<>();
    for (int i = changes.size() - 1; i >= Math.max(0, changes.size() - count); i--) {
      earlier.put(changes.get(i).before().name, changes.get(i).before());
    }
    replace(List.copyOf(earlier.values()), kind);
    if (kind == Rollback.FAILOVER) {
      server += "'";
    }
  }

  void replace(List<Version> restored, Rollback kind) {
    listeners.forEach(it -> it.onRollback(restored, kind));
    restored.forEach(this::put);
  }

  private void put(Version next) {
    changes.add(new Change(clock.getAsLong(), get(next.name), next));
    records.put(next.name, next);
  }
}
