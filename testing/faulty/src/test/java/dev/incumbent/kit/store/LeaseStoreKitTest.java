package dev.incumbent.kit.store;

import dev.incumbent.kit.KitVerification;
import org.junit.jupiter.api.Tag;

/** Tests that the store kit detects each of its {@link StoreDefect}s. */
@Tag("kits")
final class LeaseStoreKitTest extends KitVerification {
  private static final int CONCURRENT_RUNS = 4;

  LeaseStoreKitTest() {
    super(
        SeededStore.class,
        StoreDefect.NONE,
        StoreDefect.to(StoreDefect.Kit.STORE),
        CONCURRENT_RUNS);
  }
}
