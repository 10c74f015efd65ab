package dev.incumbent.lab.simulation.runtime;

import dev.incumbent.time.RandomSource;

/**
 * Random numbers derived from the seed (SplitMix64). Each component of a world has its own stream.
 * Scripted runs use the subclass {@link MidpointRandom}.
 */
public class SeededRandom implements RandomSource {
  private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

  private long state;

  SeededRandom(long seed) {
    state = seed;
  }

  /**
   * An independent stream that depends only on the seed and the label. Renaming a label therefore
   * changes the run of every seed.
   */
  public static SeededRandom of(long seed, String label) {
    return new SeededRandom(mix(seed * GOLDEN_GAMMA + label.hashCode()));
  }

  @Override
  public long nextLong() {
    state += GOLDEN_GAMMA;
    return mix(state);
  }

  /** A value from {@code low} to {@code high}, inclusive. */
  public long between(long low, long high) {
    return low + nextLong(high - low + 1);
  }

  public boolean chance(int percent) {
    return nextLong(100) < percent;
  }

  public int index(int size) {
    return (int) nextLong(size);
  }

  private static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
