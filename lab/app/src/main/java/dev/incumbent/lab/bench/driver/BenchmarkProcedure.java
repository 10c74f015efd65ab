package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import java.util.List;

/** The steps that measure one system for one round. */
public interface BenchmarkProcedure {
  /** Roughly how long it takes to start a system's processes, and to stop them. */
  long START_MILLIS = 6_000;

  /** The configuration of Incumbent that is measured. */
  default ComparedSystem incumbent() {
    return new IncumbentSystem();
  }

  /** The systems that are always measured, Incumbent first. */
  default List<ComparedSystem> systems() {
    return List.of(incumbent());
  }

  /** The JVM options of the servers, including those of a peer that runs on the JVM. */
  default List<String> serverJvmOptions() {
    return BenchProcesses.SERVER_JVM_OPTIONS;
  }

  /**
   * The number of rounds per system, if there are at least that many runs. A benchmark that needs
   * long-lived processes has one.
   */
  default int rounds() {
    return 2;
  }

  /** Roughly how long a round takes on an idle machine. The runs include the discarded ones. */
  long estimateRoundMillis(ComparedSystem system, int runs);

  /**
   * Takes one round's measurements, and returns the violations, one line each. Stops every process
   * that it started before it returns.
   */
  List<String> measureRound(BenchmarkRun run) throws InterruptedException;
}
