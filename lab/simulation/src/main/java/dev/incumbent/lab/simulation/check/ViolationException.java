package dev.incumbent.lab.simulation.check;

/** Reports a violated invariant, with its id and what was observed. */
public final class ViolationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String invariant;

  public ViolationException(String invariant, String observation) {
    super(invariant + ": " + observation);
    this.invariant = invariant;
  }

  /** The invariant's id, such as {@code I7}. */
  public String invariant() {
    return invariant;
  }
}
