package dev.incumbent.core.protocol;

/**
 * States what a class believes about its fields, in its {@code checkInvariants()}.
 *
 * <p>The simulations and the tests call those methods after each event, so that a fault fails at
 * its cause. Production never calls them. They do not use {@code assert}, because users' tests
 * enable assertions, and a check may walk a whole table.
 */
public final class Invariant {
  private Invariant() {}

  /** Throws {@link IllegalStateException}, which names the belief, unless it holds. */
  public static void check(boolean holds, String belief) {
    if (!holds) {
      throw new IllegalStateException("broken invariant: " + belief);
    }
  }
}
