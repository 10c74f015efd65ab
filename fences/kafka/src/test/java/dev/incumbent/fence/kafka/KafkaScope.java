package dev.incumbent.fence.kafka;

import dev.incumbent.fencing.Claim;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A new data topic, and the name of a new fence topic, in the shared broker. */
final class KafkaScope implements AutoCloseable {
  final KafkaBroker broker;
  final String data = "orders-" + UUID.randomUUID();
  final String fenceTopic = data + "-fence";
  final TopicTail committed;
  private final Queue<KafkaFence<?, ?>> opened = new ConcurrentLinkedQueue<>();

  KafkaScope() throws Exception {
    this(KafkaBroker.shared());
  }

  KafkaScope(KafkaBroker broker) throws Exception {
    this.broker = broker;
    broker.admin.createTopics(List.of(new NewTopic(data, 1, (short) 1))).all().get();
    committed = new TopicTail(broker.port, data, "read_committed");
  }

  /** A claim checks its time before each step, on a thread other than the caller's. */
  static Claim inSteps(Claim claim, Runnable betweenSteps) {
    Thread caller = Thread.currentThread();
    Supplier<Duration> remaining =
        () -> {
          if (!Thread.currentThread().equals(caller)) {
            betweenSteps.run();
          }
          return claim.remaining().get();
        };
    return new Claim(claim.space(), claim.token(), claim.grant(), remaining);
  }

  KafkaFence<String, String> open() {
    return open(broker.port, Map.of());
  }

  KafkaFence<String, String> open(int port, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(KafkaBroker.settings(port));
    settings.putAll(more);
    KafkaFence<String, String> fence = KafkaFence.of(settings, fenceTopic);
    opened.add(fence);
    return fence;
  }

  ProducerRecord<String, String> record(String value) {
    return new ProducerRecord<>(data, value);
  }

  void send(KafkaFence<String, String> fence, long token, String value) throws Exception {
    fence.transaction(TestClaims.writer(token), transaction -> transaction.send(record(value)));
  }

  /** A commit returns shortly before its records become visible. */
  List<String> committedUpTo(String last) {
    Await.until(last + " is visible", () -> committed.read().contains(last));
    return committed.read();
  }

  @Override
  public void close() {
    opened.forEach(KafkaFence::close);
    committed.close();
  }
}
