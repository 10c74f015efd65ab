package dev.incumbent.coordinators.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.incumbent.spi.CoordinatorUri;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.bson.Document;

/** Opens stores, and changes their collection as an operator would. */
final class MongoStores {
  private MongoStores() {}

  static MongoLeaseStore open(String url, Duration timeout) {
    return new MongoLeaseStore(MongoConnection.of(CoordinatorUri.of(url), Map.of(), timeout));
  }

  static <T> T edit(String url, Function<MongoCollection<Document>, T> change) {
    try (MongoClient client = MongoClients.create(url + "&w=majority")) {
      String database = CoordinatorUri.of(url).toUri().getPath().substring(1);
      return change.apply(client.getDatabase(database).getCollection(MongoLeaseStore.COLLECTION));
    }
  }

  static void delete(String url, Object key) {
    var _ = edit(url, records -> records.deleteOne(new Document("_id", key)));
  }
}
