package dev.incumbent.fence.kafka;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.CallWatch;
import dev.incumbent.threads.internal.WriteDeadline;
import java.util.Map;
import java.util.Optional;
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
 * the work has returned, and otherwise what the producer's methods throw. A call that blocks ends
 * with the lease (S-3), and then throws {@link dev.incumbent.error.LeadershipLostException}. Not
 * thread-safe.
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
  private final WriterIdentity writer;
  private volatile boolean open = true;
  private volatile boolean hasSent;

  /** One for all calls, because a timer for each record would cost more than sending it. */
  private final CallWatch watch;

  /** The deadline of the producer's call that is in progress. */
  private volatile Optional<WriteDeadline> call = Optional.empty();

  /** Keeps an interrupt from arriving after the call that it was meant for. */
  private final Object interrupting = new Object();

  private volatile Thread caller = Thread.currentThread();
  private boolean hasInterrupted;

  KafkaTransaction(Producer<K, V> producer, WriterIdentity writer) {
    this.producer = producer;
    this.writer = writer;
    watch =
        CallWatch.aborting(
            () -> call.filter(WriteDeadline::hasPassed).isPresent(), this::interrupt);
  }

  /**
   * Sends a record asynchronously. The transaction is committed only if all of its records were
   * accepted, so you need not wait for the result.
   */
  public Future<RecordMetadata> send(ProducerRecord<K, V> record) {
    enter();
    try {
      Future<RecordMetadata> result = producer.send(record);
      sent.add(result);
      hasSent = true;
      return result;
    } finally {
      leave();
    }
  }

  /** Commits a consumer group's offsets with this transaction. */
  public void sendOffsets(
      Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    enter();
    try {
      producer.sendOffsetsToTransaction(offsets, group);
      if (!offsets.isEmpty()) {
        hasSent = true;
      }
    } finally {
      leave();
    }
  }

  private void enter() {
    if (!open) {
      throw new IllegalStateException("the transaction has ended: send only inside its work");
    }
    requireNotAborted();
    caller = Thread.currentThread();
    call = Optional.of(WriteDeadline.ofLease(writer.remaining()));
  }

  private void interrupt() {
    synchronized (interrupting) {
      if (call.isPresent() && !caller.isInterrupted()) {
        hasInterrupted = true;
        caller.interrupt();
      }
    }
  }

  private void leave() {
    synchronized (interrupting) {
      call = Optional.empty();
      // The work's own cleanup must not see the watch's interrupt.
      var _ = hasInterrupted && Thread.interrupted();
    }
    requireNotAborted();
  }

  private void requireNotAborted() {
    if (watch.hasAborted()) {
      var _ = writer.requireMillisLeft("the transaction was not committed");
      String message = "the transaction was not committed: a send outlasted the work's drain bound";
      throw Failure.of(FailureCode.UNAVAILABLE, message).toException();
    }
  }

  /** The broker never hears of a transaction that sends nothing. */
  boolean hasSent() {
    return hasSent;
  }

  void end() {
    open = false;
    watch.close();
  }

  /** Waits until every record is accepted, for as long as the leadership lasts. */
  void awaitSends() throws ExecutionException, InterruptedException {
    requireNotAborted();
    WriteDeadline deadline = WriteDeadline.ofLease(writer.remaining());
    while (true) {
      var _ = writer.requireMillisLeft("the transaction was not committed");
      try {
        for (var next = sent.peek(); next != null; next = sent.peek()) {
          next.get(CHECK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
          sent.remove();
        }
        return;
      } catch (TimeoutException _) {
        if (deadline.drainLeftNanos() <= 0) {
          throw new ExecutionException(new TimeoutException(deadline.reason()));
        }
      }
    }
  }
}
