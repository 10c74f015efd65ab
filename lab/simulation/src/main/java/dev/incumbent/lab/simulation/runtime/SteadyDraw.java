package dev.incumbent.lab.simulation.runtime;

/**
 * For scripts: identifiers come from the seed, but whatever is drawn from a range is its middle, so
 * that nothing happens by chance and a change elsewhere moves no line of a transcript.
 */
public final class SteadyDraw extends Draw {
  public SteadyDraw(long seed) {
    super(seed);
  }

  @Override
  public long nextLong(long bound) {
    return bound / 2;
  }
}
