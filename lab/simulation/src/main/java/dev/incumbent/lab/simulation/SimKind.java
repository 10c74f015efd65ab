package dev.incumbent.lab.simulation;

/**
 * The simulations of the protocol. Each detects defects that the other misses. {@code SimSoak} runs
 * them.
 */
public enum SimKind {
  /** {@code Simulation}: candidates stay in their elections, and the faults are long. */
  STEADY,
  /** {@code ChurnSimulation}: users call the client in any legal order. */
  CHURN
}
