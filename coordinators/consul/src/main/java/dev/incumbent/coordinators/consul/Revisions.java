package dev.incumbent.coordinators.consul;

import dev.incumbent.election.ElectionName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Caches the revisions of records that were just read, so that a following write need not read
 * again.
 *
 * <p>Revisions repeat when an older backup is restored into a new Consul, so each expires after
 * {@value #LIFE_MILLIS} ms. That is too short to start a new Consul (whose first election takes a
 * second or two), restore a backup and write to it.
 *
 * <p>Bound: the {@value #MAX} most recently read elections. Threads: thread-safe.
 */
final class Revisions {
  static final int MAX = 1_000;
  static final long LIFE_MILLIS = 3_000;

  private record Revision(long version, long index, long readNanos) {
    boolean isFresh(long nowNanos) {
      return nowNanos - readNanos < TimeUnit.MILLISECONDS.toNanos(LIFE_MILLIS);
    }
  }

  private final Map<ElectionName, Revision> known = new LinkedHashMap<>();

  /**
   * Caches the revision of a record that was just read.
   *
   * @param index 0 if the record does not exist
   * @param askedNanos when the read started
   */
  synchronized void read(ElectionName election, long version, long index, long askedNanos) {
    known.remove(election);
    known.put(election, new Revision(version, index, askedNanos));
    if (known.size() > MAX) {
      known.remove(known.keySet().iterator().next());
    }
  }

  /** The number of recently read elections, which are those that this process follows. */
  synchronized int recent(long nowNanos) {
    return (int) known.values().stream().filter(it -> it.isFresh(nowNanos)).count();
  }

  synchronized boolean contains(ElectionName election) {
    return known.containsKey(election);
  }

  /** Removes and returns the cached index of this version; empty if it must be read again. */
  synchronized OptionalLong take(ElectionName election, long version, long nowNanos) {
    return Optional.ofNullable(known.remove(election))
        .filter(it -> it.version() == version)
        .filter(it -> it.isFresh(nowNanos))
        .map(it -> OptionalLong.of(it.index()))
        .orElse(OptionalLong.empty());
  }
}
