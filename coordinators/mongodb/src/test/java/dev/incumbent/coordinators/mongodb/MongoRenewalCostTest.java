package dev.incumbent.coordinators.mongodb;

import com.mongodb.client.MongoClient;
import dev.incumbent.testing.AgedElections;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to the oplog, before compression. */
@Tag("bench")
final class MongoRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    MongoServer server = MongoServer.begin();
    Document stats = new Document("collStats", "oplog.rs");
    try (MongoClient client = server.connect()) {
      AgedElections.printGrowth(
          "MongoDB",
          server.url(),
          () ->
              client.getDatabase("local").runCommand(stats).get("size", Number.class).longValue());
    } finally {
      server.stop();
    }
  }
}
