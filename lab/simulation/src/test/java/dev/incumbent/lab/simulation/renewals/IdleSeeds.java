package dev.incumbent.lab.simulation.renewals;

import java.util.Optional;
import java.util.stream.LongStream;

/** Runs the {@link IdleSimulation} for the tests of other packages. */
public final class IdleSeeds {
  private IdleSeeds() {}

  /** Runs seeds 1 to {@code count}, and calls {@code afterEach} after each one. */
  public static void run(long count, Runnable afterEach) {
    for (long seed = 1; seed <= count; seed++) {
      IdleSimulation.run(Plan.of(seed), Optional.empty(), false);
      IdleSimulation.run(Plan.polling(seed), Optional.empty(), false);
      afterEach.run();
    }
  }

  /** The digests of a range of seeds. The odd ones run beside the last release. */
  public static long[] digests(long from, long count) {
    try (LastRelease release = LastRelease.load()) {
      return LongStream.range(from, from + count)
          .map(seed ->
              IdleSimulation.run(
                      Plan.of(seed), Optional.of(release).filter(_ -> seed % 2 != 0), true)
                  .digest())
          .toArray();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
