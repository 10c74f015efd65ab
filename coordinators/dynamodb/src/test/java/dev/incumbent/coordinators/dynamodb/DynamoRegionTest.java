package dev.incumbent.coordinators.dynamodb;

import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TABLE;
import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** A global table without lag: dynalite gives every region the same items. */
@Tag("dynamodb")
final class DynamoRegionTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final String EUROPE = "eu-west-1";
  private static final String AMERICA = "us-east-1";

  private final String prefix = UUID.randomUUID().toString();
  private final Map<String, AttributeValue> key =
      DynaliteServer.key(prefix, DynamoLeaseStore.CLUSTER_KEY);
  private DynaliteServer server;

  @BeforeEach
  void findServer() throws Exception {
    server = DynaliteServer.shared();
  }

  @Test
  void s2_onlyTheRegionOfTheFirstCandidateWrites() {
    try (LeaseStore first = open(EUROPE);
        LeaseStore neighbour = open(EUROPE);
        LeaseStore far = open(AMERICA)) {
      assertThat(far.clusterId()).isEqualTo(first.clusterId());
      assertThat(write(first, 1, "a")).isTrue();
      assertThat(write(neighbour, 2, "b")).isTrue();
      assertDenied(far, 2, EUROPE);

      server.delete(prefix, DynamoLeaseStore.CLUSTER_KEY);
      assertDenied(far, 3, EUROPE);
      assertThat(far.read(ORDERS).orElseThrow().holder()).isEqualTo("b");
    }
  }

  @Test
  void onlyACandidateGivesItsRegionToAnItemWithoutOne() {
    Map<String, AttributeValue> item = new HashMap<>(key);
    item.put("cluster", fromS("old"));
    server.put(item);
    try (LeaseStore observer = open(AMERICA);
        LeaseStore tool = open(AMERICA);
        LeaseStore candidate = open(EUROPE)) {
      observer.ping();
      assertThat(write(observer, 1, "")).isTrue();
      assertThat(write(tool, 1, "a")).as("as when it pauses a led election").isTrue();
      StoredRecord probe = new StoredRecord(1, 1, "doctor", Bytes.EMPTY);
      assertThat(tool.compareAndSet(new ElectionName("incumbent-doctor"), 0, probe)).isTrue();

      assertThat(write(candidate, 2, "b")).isTrue();
      assertThat(candidate.clusterId()).isEqualTo("old");
      assertDenied(observer, 3, EUROPE);
    }
  }

  @Test
  void s2_aMoveStopsTheNextGrantImmediatelyAndRenewalsWithinATtl() {
    try (LeaseStore patient = open(EUROPE);
        LeaseStore hasty = open(EUROPE, Duration.ofMillis(200));
        LeaseStore far = open(AMERICA)) {
      assertThat(write(patient, 1, "a")).isTrue();
      assertThat(write(hasty, 1, "a")).isTrue();
      assertDenied(far, 2, EUROPE);

      // As in the manual.
      var _ =
          server.call(dynamo ->
              dynamo.updateItem(it ->
                  it.tableName(TABLE)
                      .key(key)
                      .updateExpression("SET home_region = :region")
                      .conditionExpression("attribute_exists(sk)")
                      .expressionAttributeValues(Map.of(":region", fromS(AMERICA)))));

      assertThat(write(patient, 1, "a")).as("a renewal costs no read").isTrue();
      assertDenied(patient, 2, AMERICA);
      Await.until(() -> catchThrowable(() -> write(hasty, 1, "a")) instanceof StoreDeniedException);
      assertThat(write(far, 2, "b")).isTrue();
    }
  }

  private LeaseStore open(String region) {
    return open(region, Duration.ofHours(1));
  }

  private LeaseStore open(String region, Duration ttl) {
    URI uri = URI.create(DynaliteServer.url(server.port(), TABLE, prefix).replace(EUROPE, region));
    return new DynamoLeaseStore(DynamoAddress.of(uri, Map.of()), TIMEOUT, ttl, ttl);
  }

  private static boolean write(LeaseStore store, long token, String holder) {
    long version = store.read(ORDERS).map(StoredRecord::version).orElse(0L);
    return store.compareAndSet(
        ORDERS, version, new StoredRecord(version + 1, token, holder, Bytes.EMPTY));
  }

  private static void assertDenied(LeaseStore store, long token, String home) {
    assertThatThrownBy(() -> write(store, token, "never"))
        .isInstanceOf(StoreDeniedException.class)
        .hasMessageContaining("Set region=" + home);
  }
}
