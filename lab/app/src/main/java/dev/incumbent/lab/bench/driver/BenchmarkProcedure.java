package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.OurSystem;
import java.util.List;

/** What happens when a side's turn comes. */
public interface BenchmarkProcedure {
  /** The side that is ours. */
  default ComparedSystem ours() {
    return new OurSystem();
  }

  /** The sides that are always measured, ours first. */
  default List<ComparedSystem> sides() {
    return List.of(ours());
  }

  /** The options of servers that are JVMs, a peer's, too. */
  default List<String> serverVm() {
    return OurSystem.SERVER_VM;
  }

  /** How often each side's turn comes, if there are as many runs. */
  default int rounds() {
    return Comparison.ROUNDS;
  }

  /**
   * Takes the turn's measurements; returns what was wrong meanwhile, a line each. Nothing that it
   * started runs any more when it returns.
   */
  List<String> take(BenchmarkRun run) throws InterruptedException;
}
