package dev.incumbent.core.session;

import dev.incumbent.time.RandomSource;

/** Exponential backoff with a cap and jitter (L-5). Not thread-safe. */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 30;

  private final RandomSource random;
  private final long baseNanos;
  private int failures;

  public Backoff(RandomSource random, long baseNanos) {
    this.random = random;
    this.baseNanos = baseNanos;
  }

  /** What was tried has succeeded: the next wait is short again. */
  public void reset() {
    failures = 0;
  }

  /** Whether nothing has succeeded since the last failure. */
  public boolean hasFailed() {
    return failures > 0;
  }

  /**
   * Counts a failure; how long to wait after it: drawn evenly from 0 up to {@code base × 2^failures
   * before}, at most {@code capNanos}.
   */
  public long nextNanos(long capNanos) {
    return random.nextLong(nextBound(capNanos));
  }

  /** The same, but at least half of that bound: for what must not be asked again at once. */
  public long nextAtLeastHalfNanos(long capNanos) {
    long bound = nextBound(capNanos);
    return bound / 2 + random.nextLong(Math.max(bound / 2, 1));
  }

  private long nextBound(long capNanos) {
    long doubled = baseNanos << Math.min(failures, MAX_DOUBLINGS);
    failures++;
    return Math.max(Math.min(doubled, capNanos), 1);
  }
}
