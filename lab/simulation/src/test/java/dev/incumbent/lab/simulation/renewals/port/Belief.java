package dev.incumbent.lab.simulation.renewals.port;

/** A leadership as its own process sees it. */
public interface Belief {
  String election();

  long token();

  /** What the application would be told now. It has no side effect. */
  default boolean isValid() {
    return isValidIn(0);
  }

  /**
   * Whether it would be valid after that time on its process's clock, if that heard nothing more.
   */
  boolean isValidIn(long nanos);
}
