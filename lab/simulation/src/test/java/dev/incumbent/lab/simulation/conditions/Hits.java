package dev.incumbent.lab.simulation.conditions;

import java.util.BitSet;

/** The numbers of the conditions that have held. Each class loader has its own. Not thread-safe. */
public final class Hits {
  private static final BitSet HELD = new BitSet();

  private Hits() {}

  /** Called by the instrumented classes. */
  public static void hit(int condition) {
    HELD.set(condition);
  }

  /** The conditions that have held since the last call. */
  static BitSet take() {
    BitSet taken = (BitSet) HELD.clone();
    HELD.clear();
    return taken;
  }
}
