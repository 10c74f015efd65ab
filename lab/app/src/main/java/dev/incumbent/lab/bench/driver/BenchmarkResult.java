package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentVariant;
import dev.incumbent.lab.bench.driver.AlternatingSlices.PairedRatio;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * The result of a comparison.
 *
 * @param measured one entry per system, Incumbent first
 * @param slices the same systems' rates round by round, if they alternated in slices
 */
public record BenchmarkResult(
    Benchmark benchmark,
    MachineDescription machine,
    List<Measured> measured,
    Optional<AlternatingSlices> slices) {
  public BenchmarkResult(Benchmark benchmark, MachineDescription machine, List<Measured> measured) {
    this(benchmark, machine, measured, Optional.empty());
  }

  /** The rate of one system divided by that of another. */
  record Pair(String system, String against, PairedRatio ratio) {}

  /**
   * One system's result.
   *
   * @param violations the guarantees that it violated, one line each
   */
  public record Measured(ComparedSystem system, Figure figure, List<String> violations) {}

  public Measured incumbent() {
    return measured.getFirst();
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

  /**
   * Pairs Incumbent with every other system, each variant with each peer, and the variants with
   * equal compilers with each other.
   */
  List<Pair> pairs() {
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; slices.isPresent() && i < measured.size(); i++) {
      for (int j = 1; j < measured.size(); j++) {
        ComparedSystem system = measured.get(i).system();
        ComparedSystem other = measured.get(j).system();
        if (i == 0
            || (system instanceof IncumbentVariant && !(other instanceof IncumbentVariant))
            || (i < j && Stream.of(system, other).allMatch(IncumbentVariant::hasEqualCompilers))) {
          slices
              .get()
              .ratio(i, j)
              .ifPresent(it -> pairs.add(new Pair(system.name(), other.name(), it)));
        }
      }
    }
    return pairs;
  }

  /**
   * Whether this build violated no guarantee, in any variant. The violations of a peer or of
   * another build are only reported.
   */
  public boolean clean() {
    return incumbent().violations().isEmpty()
        && peers().stream()
            .filter(
                it -> it.system() instanceof IncumbentVariant variant && variant.jar().isEmpty())
            .allMatch(it -> it.violations().isEmpty());
  }
}
