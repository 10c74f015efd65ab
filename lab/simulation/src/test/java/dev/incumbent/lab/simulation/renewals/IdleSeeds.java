package dev.incumbent.lab.simulation.renewals;

import java.util.Optional;
import java.util.stream.LongStream;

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

  /**
   * The digests of a range of seeds. Mixed plans run beside 0.10.0, and half of the rest 0.11.0.
   */
  public static long[] digests(long from, long count) {
    try (EarlierRelease v10 = EarlierRelease.of(EarlierRelease.Release.V0_10);
        EarlierRelease v11 = EarlierRelease.of(EarlierRelease.Release.V0_11)) {
      return LongStream.range(from, from + count)
          .mapToObj(Plan::of)
          .mapToLong(
              plan -> {
                Optional<EarlierRelease> earlier =
                    Optional.of(plan.isMixed() ? v10 : v11).filter(it -> plan.seed() % 4 != 0);
                return IdleSimulation.run(plan, earlier, true).digest();
              })
          .toArray();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
