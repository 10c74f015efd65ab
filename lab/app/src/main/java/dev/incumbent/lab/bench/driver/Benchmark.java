package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.CommandFailedException;

/**
 * What can be measured.
 *
 * @param word the name that people and programs know it by
 * @param what is measured, from when to when
 */
public record Benchmark(
    String word,
    String what,
    MeasuredUnit unit,
    Runs runs,
    BenchmarkProcedure workload,
    PeerSettings peerSettings) {
  /**
   * How often it is done.
   *
   * @param usual unless it is said
   * @param most that can be asked for
   * @param uncounted before those that are counted, in each round; a {@link RateWorkload} has its
   *     own rule
   */
  public record Runs(int usual, int most, int uncounted) {}

  /** At which settings peers are measured: what is noticed by silence depends on them. */
  public enum PeerSettings {
    /** At none: ours is compared with itself, or they have nothing that could be measured so. */
    NONE,
    /** Of etcd at its defaults: ZooKeeper's clients cannot be asked for it. */
    ETCD_ALONE,
    DEFAULT,
    DEFAULT_AND_BEST
  }

  /**
   * That many runs.
   *
   * @throws CommandFailedException if they are out of range, as bad input
   */
  public int requireRuns(int asked) {
    if (asked < 1 || asked > runs.most()) {
      throw CommandFailedException.badInput(
          "--runs '" + asked + "' is refused: allowed 1 to " + runs.most());
    }
    return asked;
  }
}
