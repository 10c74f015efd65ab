package dev.incumbent.lab.simulation;

import java.util.Optional;

/**
 * Minimizes a failing scenario: removes one fault at a time while the rest still violates an
 * invariant.
 */
final class Shrinker {
  private Shrinker() {}

  /** Returns a violating run from which no single fault can be removed. */
  static SimRun shrink(SimRun violated, Mutation mutation) {
    SimRun smallest = violated;
    Optional<SimRun> smaller = withoutOneFault(smallest, mutation);
    while (smaller.isPresent()) {
      smallest = smaller.get();
      smaller = withoutOneFault(smallest, mutation);
    }
    return smallest;
  }

  private static Optional<SimRun> withoutOneFault(SimRun violated, Mutation mutation) {
    for (int fault = 0; fault < violated.scenario().faults().size(); fault++) {
      SimRun run = Simulation.run(violated.scenario().without(fault), mutation, false);
      if (run.violation().isPresent()) {
        return Optional.of(run);
      }
    }
    return Optional.empty();
  }
}
