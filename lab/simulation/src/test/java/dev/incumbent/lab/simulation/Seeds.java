package dev.incumbent.lab.simulation;

import java.util.stream.LongStream;

/** The seeds to search for a violation that a mutation causes. */
public final class Seeds {
  private Seeds() {}

  /**
   * A seed known to detect the mutation, followed by seeds 1 to {@code maxSeeds}, in case a change
   * to the simulation has altered what that seed generates.
   */
  public static long[] from(long knownSeed, long maxSeeds) {
    return LongStream.concat(LongStream.of(knownSeed), LongStream.rangeClosed(1, maxSeeds))
        .toArray();
  }
}
