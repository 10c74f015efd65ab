package dev.incumbent.lab.simulation.locks;

import java.util.Optional;

/** Runs the {@link WideLockSimulation} for the tests of other packages. */
public final class WideLockSeeds {
  private WideLockSeeds() {}

  /** Runs seeds 1 to {@code count}, and calls {@code afterEach} after each one. */
  public static void run(long count, Runnable afterEach) {
    for (long seed = 1; seed <= count; seed++) {
      WideLockSimulation.run(seed, Optional.empty(), false);
      afterEach.run();
    }
  }
}
