package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.churn.ChurnSimulation;
import dev.incumbent.lab.simulation.churn.Swarm;

/** The simulations of the protocol. Each detects defects that the other misses. */
public enum SimKind {
  /** {@link Simulation}: candidates stay in their elections, and the faults are long. */
  STEADY,
  /** {@link ChurnSimulation}: users call the client in any legal order. */
  CHURN;

  /**
   * Runs one seed of this simulation.
   *
   * @param fullTrace whether the result has every line of the trace
   */
  public SimRun run(long seed, boolean fullTrace) {
    return switch (this) {
      case STEADY -> Simulation.run(SimScenario.of(seed), Mutation.NONE, fullTrace);
      case CHURN -> ChurnSimulation.run(Swarm.of(seed), Mutation.NONE, fullTrace);
    };
  }

  /** Reduces the violating run of a seed to the faults and features that it needs. */
  SimRun shrink(SimRun violated) {
    return switch (this) {
      case STEADY -> Shrinker.shrink(violated, Mutation.NONE);
      case CHURN -> ChurnSimulation.shrink(Swarm.of(violated.scenario().seed()));
    };
  }
}
