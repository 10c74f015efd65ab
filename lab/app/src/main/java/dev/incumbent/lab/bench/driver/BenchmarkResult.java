package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.util.List;
import java.util.OptionalDouble;

/**
 * The result of a comparison.
 *
 * @param measured one entry per system, Incumbent first
 */
public record BenchmarkResult(
    Benchmark benchmark, MachineDescription machine, List<Measured> measured) {
  /**
   * One system's result.
   *
   * @param violations the guarantees that it violated, one line each
   */
  public record Measured(ComparedSystem system, Figure figure, List<String> violations) {}

  public Measured incumbent() {
    return measured.get(0);
  }

  List<Measured> peers() {
    return measured.subList(1, measured.size());
  }

  /**
   * The factor by which Incumbent's median is better than that peer's in this run. Empty if either
   * median is a timeout.
   */
  OptionalDouble ratio(Measured peer) {
    double ratio = benchmark.unit().ratio(incumbent().figure(), peer.figure());
    return Double.isFinite(ratio) ? OptionalDouble.of(ratio) : OptionalDouble.empty();
  }

  /** Whether Incumbent violated no guarantee. A peer's violations are only reported. */
  public boolean clean() {
    return incumbent().violations().isEmpty();
  }
}
