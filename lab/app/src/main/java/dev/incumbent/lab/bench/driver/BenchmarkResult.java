package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.util.List;
import java.util.OptionalDouble;

/**
 * What a comparison came to.
 *
 * @param measured each side's; ours is the first
 */
public record BenchmarkResult(
    Benchmark benchmark, MachineDescription machine, List<Measured> measured) {
  /**
   * One side's part.
   *
   * @param violations what was wrong with its leaderships, a line each
   */
  public record Measured(ComparedSystem side, Figure figure, List<String> violations) {}

  public Measured ours() {
    return measured.get(0);
  }

  List<Measured> peers() {
    return measured.subList(1, measured.size());
  }

  /**
   * How many times as good ours is as that peer's, by the medians of this run; empty if one of them
   * never happened.
   */
  OptionalDouble ratio(Measured peer) {
    double ratio = benchmark.unit().ratio(ours().figure(), peer.figure());
    return Double.isFinite(ratio) ? OptionalDouble.of(ratio) : OptionalDouble.empty();
  }

  /** Whether every guarantee of ours held. A peer's broken one is shown, and is not ours. */
  public boolean clean() {
    return ours().violations().isEmpty();
  }
}
