package seeded.invariants;

import dev.incumbent.core.protocol.Invariant;

final class StatesBelief {
  void step(int size) {
    Invariant.check(size > 0, "it is not empty");
  }
}
