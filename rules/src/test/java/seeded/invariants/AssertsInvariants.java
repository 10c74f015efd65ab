package seeded.invariants;

import java.util.List;

final class AssertsInvariants {
  void step(ChecksItself part) {
    assert part.checkInvariants(List.of());
  }
}
