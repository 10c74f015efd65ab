package dev.incumbent.kit.store;

import dev.incumbent.kit.KitVerification;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that the faults kit detects each of its {@link StoreDefect}s. */
@Tag("kits")
@Tag("long")
@Isolated
final class StoreFaultsKitTest extends KitVerification {
  private static final int CONCURRENT_RUNS = 2;

  StoreFaultsKitTest() {
    super(
        SeededFaults.class,
        StoreDefect.NONE,
        StoreDefect.to(StoreDefect.Kit.FAULTS),
        CONCURRENT_RUNS);
  }
}
