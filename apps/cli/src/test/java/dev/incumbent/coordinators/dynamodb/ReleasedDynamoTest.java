package dev.incumbent.coordinators.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** S-1: the items that released versions left in DynamoDB come back whole. */
final class ReleasedDynamoTest {
  /** Never contacted. */
  private static final URI TABLE =
      URI.create("dynamodb://test:test@elections?region=eu-west-1&endpoint=http://127.0.0.1:1");

  @ParameterizedTest
  @EnumSource(names = "V0_3")
  void opensTheItemsOfAReleasedVersion(Released release) throws Exception {
    Map<String, Map<String, AttributeValue>> items = new HashMap<>();
    for (JsonElement entry : ReleasedRecords.dump(release, "dynamodb").getAsJsonArray()) {
      Map<String, AttributeValue> item = new HashMap<>();
      entry
          .getAsJsonObject()
          .asMap()
          .forEach((name, it) -> item.put(name, value(it.getAsJsonObject())));
      items.put(item.get(DynamoTable.SORT_KEY).s(), item);
    }
    Map<String, AttributeValue> cluster = items.get(DynamoLeaseStore.CLUSTER_KEY);
    String id = cluster.get("cluster").s();
    DynamoAddress address = DynamoAddress.of(TABLE, Map.of());

    assertThat(cluster.get("pk").s()).isEqualTo(address.prefix());
    Duration second = Duration.ofSeconds(1);
    try (DynamoLeaseStore store = new DynamoLeaseStore(address, second, second, second)) {
      ReleasedRecords.assertOpensWhole(
          release,
          "dynamodb",
          id,
          election -> store.decode(items.get(DynamoLeaseStore.ELECTIONS + election.value()), id));
    }
  }

  private static AttributeValue value(JsonObject typed) {
    if (typed.has("B")) {
      byte[] bytes = Base64.getDecoder().decode(typed.get("B").getAsString());
      return AttributeValue.fromB(SdkBytes.fromByteArray(bytes));
    }
    return typed.has("N")
        ? AttributeValue.fromN(typed.get("N").getAsString())
        : AttributeValue.fromS(typed.get("S").getAsString());
  }
}
