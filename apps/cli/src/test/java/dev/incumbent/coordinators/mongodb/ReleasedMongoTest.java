package dev.incumbent.coordinators.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import dev.incumbent.hosts.Ports;
import java.util.HashMap;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the documents that released versions left in MongoDB come back whole. */
final class ReleasedMongoTest {
  @ParameterizedTest
  @EnumSource(names = "V0_3")
  void opensTheDocumentsOfAReleasedVersion(Released release) throws Exception {
    Map<BsonValue, BsonDocument> documents = new HashMap<>();
    for (JsonElement entry : ReleasedRecords.dump(release, "mongodb").getAsJsonArray()) {
      BsonDocument document = BsonDocument.parse(entry.toString());
      documents.put(document.get(MongoLeaseStore.ID), document);
    }
    String id = documents.get(MongoLeaseStore.CLUSTER_KEY).getString("cluster").getValue();

    assertThat(MongoLeaseStore.COLLECTION).isEqualTo("incumbent_elections");
    String nowhere = "mongodb://127.0.0.1:" + Ports.free(1).getFirst();
    try (MongoClient client = MongoClients.create(nowhere);
        MongoLeaseStore store = new MongoLeaseStore(MongoConnection.of(client, "incumbent"))) {
      ReleasedRecords.assertOpensWhole(
          release,
          "mongodb",
          id,
          election -> store.decode(documents.get(new BsonString(election.value())), id));
    }
  }
}
