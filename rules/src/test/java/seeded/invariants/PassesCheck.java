package seeded.invariants;

import java.util.List;
import java.util.function.Predicate;

final class PassesCheck {
  Predicate<List<String>> step(ChecksItself part) {
    return part::checkInvariants;
  }
}
