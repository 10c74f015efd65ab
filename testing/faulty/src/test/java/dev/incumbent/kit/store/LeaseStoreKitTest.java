package dev.incumbent.kit.store;

import dev.incumbent.kit.KitTrial;
import org.junit.jupiter.api.Tag;

/** The kit for stores, on trial. */
@Tag("kits")
final class LeaseStoreKitTest extends KitTrial {
  private static final int AT_ONCE = 4;

  LeaseStoreKitTest() {
    super(SeededStore.class, StoreLie.NONE, StoreLie.to(StoreLie.Kit.STORE), AT_ONCE);
  }
}
