package dev.incumbent.lab.bench.locks;

import dev.incumbent.lab.harness.LockWorkload;
import java.time.Duration;
import java.util.Locale;

/**
 * One case of {@code bench locks}.
 *
 * @param keys how many rows the bodies use. Each has one key, except for {@link LockWork#NEW_KEY}.
 * @param latency added to each round trip to the database
 * @param waiters further threads, which time out on a key that another process holds
 */
record LockCase(LockWork work, int threads, int keys, Duration latency, int waiters) {
  /** What a call does. */
  enum LockWork {
    /** Nothing, under a lock without a fence. */
    EMPTY,
    /** One update in autocommit mode. */
    UPDATE,
    /** A Spring request, on a key of a wide group that was locked before. */
    USED_KEY,
    /** The same on a key that has no election yet. */
    NEW_KEY
  }

  static LockCase of(LockWork work, int threads, int keys) {
    return new LockCase(work, threads, keys, Duration.ZERO, 0);
  }

  static LockCase request(LockWork work) {
    return of(work, 1, LockWorkload.MAX_KEYS);
  }

  LockCase withLatency(Duration added) {
    return new LockCase(work, threads, keys, added, waiters);
  }

  boolean isRequest() {
    return work == LockWork.USED_KEY || work == LockWork.NEW_KEY;
  }

  String body() {
    return work.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
