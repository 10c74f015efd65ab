package dev.incumbent.kit.store;

import dev.incumbent.kit.KitTrial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** The kit of faults, on trial. */
@Tag("kits")
@Tag("long")
@Isolated
final class StoreFaultsKitTest extends KitTrial {
  private static final int AT_ONCE = 2;

  StoreFaultsKitTest() {
    super(SeededFaults.class, StoreLie.NONE, StoreLie.to(StoreLie.Kit.FAULTS), AT_ONCE);
  }
}
