package example;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.util.UUID;

/** Checks every result of the store that the protocol relies on. */
final class ExampleStoreTest extends LeaseStoreKit {
  @Override
  protected StoreUnderTest store() {
    String name = UUID.randomUUID().toString();
    return StoreUnderTest.local((port, callTimeout) -> new ExampleStore(name, callTimeout));
  }
}
