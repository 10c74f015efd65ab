package dev.incumbent.coordinators.mongodb;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.spi.CoordinatorUri;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Tag;

/** Records in a real MongoDB, with one database per store. */
@Tag("mongodb")
final class MongoStoreTest extends LeaseStoreKit {
  @Override
  protected StoreUnderTest store() throws Exception {
    MongoServer server = MongoServer.shared();
    String database = MongoServer.newDatabase();
    return StoreUnderTest.at(
            server.port(), (port, timeout) -> MongoStores.open(server.url(port, database), timeout))
        .deletedBy(name -> MongoStores.delete(server.url(server.port(), database), name.value()))
        .damagedBy(name -> {
          Document key = new Document("_id", name.value());
          var _ =
              MongoStores.edit(server.url(server.port(), database), it -> it.replaceOne(key, key));
        })
        .rotatedBy(
            () -> server.rotate(database),
            file ->
                (port, timeout) ->
                    new MongoLeaseStore(
                        MongoConnection.of(
                            CoordinatorUri.of(
                                server
                                    .url(port, database)
                                    .replace("root:" + MongoServer.PASSWORD, database)),
                            Map.of("INCUMBENT_MONGODB_PASSWORD_FILE", file.toString()),
                            timeout)));
  }
}
