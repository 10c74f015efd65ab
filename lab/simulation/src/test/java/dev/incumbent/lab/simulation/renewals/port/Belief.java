package dev.incumbent.lab.simulation.renewals.port;

/** A leadership as its own process sees it. */
public interface Belief {
  String election();

  long token();

  /** What the application would be told now. It has no side effect. */
  boolean isValid();
}
