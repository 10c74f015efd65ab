package dev.incumbent.lab.simulation.renewals;

import java.util.Optional;

/** Runs the {@link IdleSimulation} for the tests of other packages. */
public final class IdleSeeds {
  private IdleSeeds() {}

  /** Runs seeds 1 to {@code count}, and calls {@code afterEach} after each one. */
  public static void run(long count, Runnable afterEach) {
    try (EarlierRelease earlier = EarlierRelease.of(EarlierRelease.Release.V0_10)) {
      for (long seed = 1; seed <= count; seed++) {
        IdleSimulation.run(Plan.of(seed), Optional.of(earlier), false);
        afterEach.run();
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
