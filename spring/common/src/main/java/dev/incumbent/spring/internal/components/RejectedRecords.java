package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.spi.internal.Causes;
import dev.incumbent.spring.LeaderLifecycle;
import dev.incumbent.spring.NotLeadingException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Recognizes the rejections of a bound Kafka container, and decides when it has to hand over (L-6).
 *
 * <p>Threads: thread-safe.
 */
final class RejectedRecords {
  private static final Logger LOG = System.getLogger(LeaderLifecycle.class.getName());
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_TIME = Duration.ofSeconds(10);

  private record Rewind(long offset, long firstNanos) {}

  private final Map<TopicPartition, Rewind> rewinds = new HashMap<>();
  private volatile Optional<Throwable> stall = Optional.empty();

  /** A new leadership starts from the committed offsets. */
  synchronized void reset() {
    rewinds.clear();
    stall = Optional.empty();
  }

  /** The rejection after which this leadership cannot continue. */
  Optional<Throwable> findStall() {
    return stall;
  }

  void stall(Throwable rejection) {
    stall = Optional.of(rejection);
  }

  private synchronized void track(TopicPartition partition, long offset, Exception error) {
    Rewind last = rewinds.get(partition);
    if (last == null || last.offset() != offset) {
      rewinds.put(partition, new Rewind(offset, System.nanoTime()));
    } else if (System.nanoTime() - last.firstNanos() >= RETRY_TIME.toNanos()) {
      stall(error);
    }
  }

  /**
   * A fence that has moved or lost its row throws {@link RejectedException}. After the stop signal
   * any error counts, because a claim can also close a connection.
   */
  static boolean isRejection(Throwable error, Optional<Leadership> leadership) {
    for (Throwable cause : Causes.chain(error)) {
      if (cause instanceof StaleTokenException
          || cause instanceof LeadershipLostException
          || cause instanceof RejectedException
          || cause instanceof NotLeadingException) {
        return true;
      }
    }
    return leadership.filter(it -> it.stopSignal().cause().isEmpty()).isEmpty();
  }

  /** Returns whether it was a rejection, and the consumer is back at the first of the records. */
  boolean rewind(
      Exception error, Iterable<? extends ConsumerRecord<?, ?>> records, Consumer<?, ?> consumer) {
    if (!isRejection(error, CurrentLeadership.find())) {
      return false;
    }
    Map<TopicPartition, Long> offsets = firstOffsets(records);
    offsets.keySet().retainAll(consumer.assignment());
    offsets.forEach(consumer::seek);
    backOff(error, offsets);
    return true;
  }

  static Map<TopicPartition, Long> firstOffsets(Iterable<? extends ConsumerRecord<?, ?>> records) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    records.forEach(
        it -> offsets.putIfAbsent(new TopicPartition(it.topic(), it.partition()), it.offset()));
    return offsets;
  }

  void backOff(Exception error, Map<TopicPartition, Long> offsets) {
    offsets.forEach((partition, offset) -> track(partition, offset, error));
    LOG.log(
        Level.WARNING,
        "Kafka will deliver the records from %s again, because of %s"
            .formatted(offsets, ServiceErrors.describe(error)));
    Optional<Leadership> leadership = CurrentLeadership.find();
    try {
      if (leadership.isPresent()) {
        var _ = leadership.get().stopSignal().await(RETRY_DELAY);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
