package dev.incumbent.coordinators.mongodb;

import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mongodb")
final class MongoListenerTest {
  @Test
  void keepsReportingChangesAfterAnError() throws Exception {
    MongoServer server = MongoServer.shared();
    String url = server.url(server.port(), MongoServer.newDatabase());
    AtomicInteger changes = new AtomicInteger();
    try (MongoLeaseStore store = MongoStores.open(url, Duration.ofSeconds(30))) {
      store.onChange(_ -> {
        if (changes.incrementAndGet() == 1) {
          throw new StackOverflowError("planted");
        }
      });
      Await.until(() -> {
        Document record = new Document("_id", UUID.randomUUID().toString());
        var _ = MongoStores.edit(url, it -> it.insertOne(record));
        return changes.get() > 1;
      });
    }
  }
}
