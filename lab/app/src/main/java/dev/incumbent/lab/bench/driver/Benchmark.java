package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.CommandFailedException;

/**
 * The definition of a benchmark.
 *
 * @param name the name on the command line and in JSON
 * @param description what is measured, from which event to which
 */
public record Benchmark(
    String name,
    String description,
    MeasuredUnit unit,
    Runs runs,
    BenchmarkProcedure procedure,
    PeerSettings peerSettings) {
  /**
   * The numbers of runs.
   *
   * @param byDefault the number without {@code --runs}
   * @param max the largest number that {@code --runs} accepts
   * @param warmUpRuns the discarded runs at the start of each round; a {@link RateWorkload} has its
   *     own rule
   */
  public record Runs(int byDefault, int max, int warmUpRuns) {}

  /** The settings at which peers are measured. Failure detection times depend on them. */
  public enum PeerSettings {
    /** No peers: Incumbent is compared with itself, or the peers have no equivalent. */
    NONE,
    /** Only etcd, at its defaults: ZooKeeper's clients do not expose the operation. */
    ETCD_ONLY,
    DEFAULT,
    DEFAULT_AND_BEST
  }

  /**
   * Returns the requested number of runs.
   *
   * @throws CommandFailedException as bad input, if it is out of range
   */
  public int requireRuns(int requested) {
    if (requested < 1 || requested > runs.max()) {
      throw CommandFailedException.badInput(
          "--runs '" + requested + "' is rejected; expected 1 to " + runs.max());
    }
    return requested;
  }
}
