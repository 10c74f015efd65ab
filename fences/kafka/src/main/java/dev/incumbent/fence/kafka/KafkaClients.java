package dev.incumbent.fence.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Creates clients from the user's producer settings. Those for the fence topic take only the
 * connection's settings, so they use no compression, interceptor or serializer of the user's.
 */
final class KafkaClients {
  private static final String TRANSACTIONAL_ID = ProducerConfig.TRANSACTIONAL_ID_CONFIG;

  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  /** How long the topic's reader waits for a server before it tries another, by default. */
  private static final int SILENCE_MILLIS = 2_000;

  private final Map<String, Object> producer = new HashMap<>();
  private final Map<String, Object> connection = new HashMap<>();
  private final int timeoutMillis;
  private final int transactionMillis;

  /**
   * Validates the settings, without resolving or contacting a broker.
   *
   * @throws IllegalArgumentException if they are not those of a transactional producer
   */
  KafkaClients(Map<String, ?> settings, Duration timeout) {
    timeoutMillis = (int) Math.max(1, Math.min(timeout.toMillis(), MAX_TIMEOUT_MILLIS));
    if (settings.containsKey(TRANSACTIONAL_ID)) {
      throw new IllegalArgumentException(
          "the Kafka settings contain transactional.id, but the fence chooses one for each"
              + " leadership: remove it");
    }
    producer.put("key.serializer", ByteArraySerializer.class);
    producer.put("value.serializer", ByteArraySerializer.class);
    producer.put("linger.ms", 0);
    producer.put("max.block.ms", timeoutMillis);
    // Explicit, so that a setting that conflicts with it is named in the error.
    producer.put("enable.idempotence", true);
    producer.putAll(settings);
    try {
      transactionMillis =
          new ProducerConfig(with(producer, Map.of(TRANSACTIONAL_ID, "validation")))
              .getInt(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
    } catch (ConfigException e) {
      throw new IllegalArgumentException("the Kafka settings are invalid: " + e.getMessage(), e);
    }
    Set<String> producerNames = ProducerConfig.configNames();
    Set<String> adminNames = AdminClientConfig.configNames();
    connection.putAll(settings);
    connection.keySet().removeIf(it -> producerNames.contains(it) && !adminNames.contains(it));
    connection.keySet().removeAll(Set.of("client.id", "retries", "group.id", "group.instance.id"));
    connection.put("enable.metrics.push", false);
    connection.put("request.timeout.ms", timeoutMillis);
    // A claim waits in these steps while the broker aborts the predecessor's transaction.
    connection.put("retry.backoff.ms", 20);
  }

  Duration timeout() {
    return Duration.ofMillis(timeoutMillis);
  }

  <K, V> Producer<K, V> transactional(String transactionalId) {
    return new KafkaProducer<>(with(producer, Map.of(TRANSACTIONAL_ID, transactionalId)));
  }

  /** Opens an admin client; {@code route} may replace the bootstrap servers. */
  Admin admin(Map<String, Object> route) {
    return Admin.create(
        with(with(connection, route), Map.of("default.api.timeout.ms", timeoutMillis)));
  }

  /**
   * Opens an admin client that fences producers. It passes its request timeout on as a transaction
   * timeout, which a broker rejects above its maximum. The user's own is known to be accepted.
   */
  Admin fencer(Map<String, Object> route) {
    int millis = Math.clamp(transactionMillis, 1, timeoutMillis);
    return admin(with(route, Map.of("request.timeout.ms", millis)));
  }

  Consumer<String, String> topicReader() {
    Map<String, Object> reader =
        Map.of(
            "allow.auto.create.topics",
            false,
            "auto.offset.reset",
            "none",
            "enable.auto.commit",
            false,
            "default.api.timeout.ms",
            timeoutMillis,
            "request.timeout.ms",
            producer.getOrDefault("request.timeout.ms", Math.min(timeoutMillis, SILENCE_MILLIS)),
            "socket.connection.setup.timeout.ms",
            SILENCE_MILLIS,
            "fetch.max.wait.ms",
            10);
    return new KafkaConsumer<>(
        with(connection, reader), new StringDeserializer(), new StringDeserializer());
  }

  /** Not idempotent, which saves a request: a repeated entry has no effect. */
  Producer<String, String> topicWriter(Map<String, Object> route) {
    Map<String, Object> writer =
        Map.of(
            "acks",
            "all",
            "enable.idempotence",
            false,
            "linger.ms",
            0,
            "max.block.ms",
            timeoutMillis,
            "delivery.timeout.ms",
            timeoutMillis);
    return new KafkaProducer<>(
        with(with(connection, route), writer), new StringSerializer(), new StringSerializer());
  }

  private static Map<String, Object> with(Map<String, Object> base, Map<String, Object> more) {
    Map<String, Object> all = new HashMap<>(base);
    all.putAll(more);
    return all;
  }
}
