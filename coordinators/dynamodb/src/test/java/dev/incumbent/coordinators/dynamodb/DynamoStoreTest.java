package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

/** Records in dynalite, with one prefix per store. */
@Tag("dynamodb")
final class DynamoStoreTest extends LeaseStoreKit {
  @Override
  protected StoreUnderTest store() throws Exception {
    DynaliteServer server = DynaliteServer.shared();
    String prefix = UUID.randomUUID().toString();
    return StoreUnderTest.at(
            server.port(),
            (port, timeout) -> DynaliteServer.open(port, DynaliteServer.TABLE, prefix, timeout))
        .deletedBy(name -> server.delete(prefix, DynamoLeaseStore.ELECTIONS + name.value()))
        .damagedBy(name ->
            server.put(DynaliteServer.key(prefix, DynamoLeaseStore.ELECTIONS + name.value())))
        .keepingIdleConnections();
  }
}
