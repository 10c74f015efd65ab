package dev.incumbent.core.session;

import dev.incumbent.time.RandomSource;

/** Exponential backoff with a cap and jitter (L-5). Not thread-safe. */
public final class Backoff {
  private static final int MAX_DOUBLINGS = 30;

  private final RandomSource random;
  private final long baseNanos;

  /**
   * The number of delays drawn since the last reset, which is how often the next one is doubled.
   */
  private int failures;

  public Backoff(RandomSource random, long baseNanos) {
    this.random = random;
    this.baseNanos = baseNanos;
  }

  /** Resets the delay after a success. */
  public void reset() {
    failures = 0;
  }

  /** Whether nothing has succeeded since the last failure. */
  public boolean hasFailed() {
    return failures > 0;
  }

  /**
   * Counts a failure and returns the delay: uniformly random from 0 to {@code base × 2^(earlier
   * failures)}, and at most {@code capNanos}.
   */
  public long nextNanos(long capNanos) {
    return random.nextLong(nextBound(capNanos));
  }

  /**
   * Like {@link #nextNanos}, but at least half of the bound, so that the retry is never immediate.
   */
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
