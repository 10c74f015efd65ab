package dev.incumbent.fence.kafka;

import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.WriteDeadline;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * An open transaction of a {@link KafkaFence}. Its methods throw {@link IllegalStateException} once
 * the work has returned, and otherwise what the producer's methods throw. Not thread-safe.
 */
public final class KafkaTransaction<K, V> {
  private static final long CHECK_EVERY_MILLIS = 50;

  /** The work of one transaction. */
  @FunctionalInterface
  public interface Sends<K, V> {
    /** Sends the transaction's records. An exception aborts it. */
    void run(KafkaTransaction<K, V> transaction) throws Exception;
  }

  private final Producer<K, V> producer;
  private final Queue<Future<RecordMetadata>> sent = new ConcurrentLinkedQueue<>();
  private volatile boolean open = true;

  KafkaTransaction(Producer<K, V> producer) {
    this.producer = producer;
  }

  /**
   * Sends a record asynchronously. The transaction is committed only if all of its records were
   * accepted, so you need not wait for the result.
   */
  public Future<RecordMetadata> send(ProducerRecord<K, V> record) {
    requireOpen();
    Future<RecordMetadata> result = producer.send(record);
    sent.add(result);
    return result;
  }

  /** Commits a consumer group's offsets with this transaction. */
  public void sendOffsets(
      Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    requireOpen();
    producer.sendOffsetsToTransaction(offsets, group);
  }

  private void requireOpen() {
    if (!open) {
      throw new IllegalStateException("the transaction has ended: send only inside its work");
    }
  }

  void end() {
    open = false;
  }

  /** Waits until every record is accepted, for as long as the leadership lasts. */
  void awaitSends(WriterIdentity writer) throws ExecutionException, InterruptedException {
    WriteDeadline deadline = WriteDeadline.ofLease(writer.remaining());
    while (true) {
      var unused = writer.requireMillisLeft("the transaction was not committed");
      try {
        for (var next = sent.peek(); next != null; next = sent.peek()) {
          next.get(CHECK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
          sent.remove();
        }
        return;
      } catch (TimeoutException e) {
        if (deadline.drainLeftNanos() <= 0) {
          throw new ExecutionException(new TimeoutException(deadline.reason()));
        }
      }
    }
  }
}
