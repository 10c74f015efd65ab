package dev.incumbent.fence.kafka;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.fence.TestClaims;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two brokers with Kafka's default of one replica, and a low maximum for transaction timeouts. */
@Tag("kafka")
final class KafkaClusterTest {
  private static KafkaBroker cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new KafkaBroker("transaction.max.timeout.ms=" + KafkaBroker.REQUEST_MILLIS);
    cluster.addSecondBroker();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @Test
  void replicatesTheFenceTopicToBothBrokers() throws Exception {
    try (KafkaScope scope = new KafkaScope(cluster)) {
      KafkaFence<String, String> fence = scope.open();
      assertThat(fence.findReplicas()).isEmpty();
      fence.create(SPACE);
      assertThat(fence.findReplicas()).hasValue(2);
      assertThat(KafkaFence.of(KafkaBroker.settings(cluster.port), scope.data).findReplicas())
          .hasValue(1);
    }
  }

  @Test
  void fencesAPredecessorWithinTheMaximumTimeout() throws Exception {
    try (KafkaScope scope = new KafkaScope(cluster)) {
      KafkaFence<String, String> fence =
          scope.open(cluster.port, Map.of("transaction.timeout.ms", KafkaBroker.REQUEST_MILLIS));
      fence.create(SPACE);
      fence.claim(TestClaims.of(1));
      fence.claim(TestClaims.of(2));
      scope.send(fence, 2, "successor");
      assertThat(scope.committedUpTo("successor")).containsExactly("successor");
    }
  }
}
