package seeded.invariants;

import dev.incumbent.core.protocol.Invariant;
import java.util.List;

final class ChecksItself {
  boolean checkInvariants(List<String> names) {
    names.forEach(it -> Invariant.check(!it.isEmpty(), "each has a name"));
    return true;
  }
}
