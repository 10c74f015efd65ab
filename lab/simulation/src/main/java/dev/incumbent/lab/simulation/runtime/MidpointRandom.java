package dev.incumbent.lab.simulation.runtime;

/**
 * Randomness for scripted runs. Identifiers still come from the seed, but a value from a range is
 * always its midpoint, so nothing happens by chance and an unrelated change moves no line of a
 * transcript.
 */
public final class MidpointRandom extends SeededRandom {
  public MidpointRandom(long seed) {
    super(seed);
  }

  @Override
  public long nextLong(long bound) {
    return bound / 2;
  }
}
