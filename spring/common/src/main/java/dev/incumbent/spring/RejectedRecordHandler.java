package dev.incumbent.spring;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.internal.ServiceErrors;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.kafka.KafkaException;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.ContainerProperties.EOSMode;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.TopicPartitionOffset;

/**
 * The error handler of a bound Kafka container. A record that a fence rejects, or that fails after
 * the stop signal, stays uncommitted and is delivered again. All other errors go to the container's
 * own handler.
 *
 * <p>Threads: thread-safe. It runs on the consumer threads, which have the leadership.
 */
final class RejectedRecordHandler implements CommonErrorHandler {
  private static final Logger LOG = System.getLogger(LeaderLifecycle.class.getName());
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int MAX_CAUSES = 100;

  private final CommonErrorHandler delegate;

  private RejectedRecordHandler(CommonErrorHandler delegate) {
    this.delegate = delegate;
  }

  /** A transactional container without a handler leaves errors to its rollback processor. */
  static <K, V> void install(AbstractMessageListenerContainer<K, V> container) {
    ContainerProperties properties = container.getContainerProperties();
    // The getter of the second kind of transaction manager is deprecated for removal.
    DirectFieldAccessor fields = new DirectFieldAccessor(properties);
    boolean isTransactional =
        properties.getKafkaAwareTransactionManager() != null
            || (fields.isReadableProperty("transactionManager")
                && fields.getPropertyValue("transactionManager") != null);
    CommonErrorHandler own = container.getCommonErrorHandler();
    if (own != null || !isTransactional) {
      container.setCommonErrorHandler(
          new RejectedRecordHandler(Objects.requireNonNullElseGet(own, DefaultErrorHandler::new)));
    }
    container.setAfterRollbackProcessor(new AfterRollback<>(container.getAfterRollbackProcessor()));
  }

  /**
   * A fence that has moved or lost its row throws {@link RejectedException}. After the stop signal
   * any error counts, because a claim can also close a connection.
   */
  private static boolean isRejection(Throwable error) {
    Throwable cause = error;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
      if (cause instanceof StaleTokenException
          || cause instanceof LeadershipLostException
          || cause instanceof RejectedException
          || cause instanceof NotLeadingException) {
        return true;
      }
    }
    return CurrentLeadership.find().filter(it -> it.stopSignal().cause().isEmpty()).isEmpty();
  }

  /** Returns whether it was a rejection, and the consumer is back at the first of the records. */
  private static boolean rewindIfRejected(
      Exception error, Iterable<? extends ConsumerRecord<?, ?>> records, Consumer<?, ?> consumer) {
    if (!isRejection(error)) {
      return false;
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    records.forEach(
        it -> offsets.putIfAbsent(new TopicPartition(it.topic(), it.partition()), it.offset()));
    offsets.keySet().retainAll(consumer.assignment());
    offsets.forEach(consumer::seek);
    backOff(error, offsets);
    return true;
  }

  private static void backOff(Exception error, Object position) {
    LOG.log(
        Level.WARNING,
        "Kafka will deliver the records from %s again, because of %s"
            .formatted(position, ServiceErrors.describe(error)));
    Optional<Leadership> leadership = CurrentLeadership.find();
    try {
      if (leadership.isPresent()) {
        var unused = leadership.get().stopSignal().await(RETRY_DELAY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The container commits the offsets if its handler returns normally. */
  private static void throwIfRejected(
      Exception error, Iterable<? extends ConsumerRecord<?, ?>> records, Consumer<?, ?> consumer) {
    if (rewindIfRejected(error, records, consumer)) {
      throw new KafkaException("The records were rejected", KafkaException.Level.DEBUG, error);
    }
  }

  @Override
  public boolean handleOne(
      Exception error,
      ConsumerRecord<?, ?> record,
      Consumer<?, ?> consumer,
      MessageListenerContainer container) {
    if (isRejection(error)) {
      backOff(error, "%s-%s=%s".formatted(record.topic(), record.partition(), record.offset()));
      return false;
    }
    return delegate.handleOne(error, record, consumer, container);
  }

  @Override
  public void handleRemaining(
      Exception error,
      List<ConsumerRecord<?, ?>> records,
      Consumer<?, ?> consumer,
      MessageListenerContainer container) {
    throwIfRejected(error, records, consumer);
    delegate.handleRemaining(error, records, consumer, container);
  }

  @Override
  public void handleBatch(
      Exception error,
      ConsumerRecords<?, ?> batch,
      Consumer<?, ?> consumer,
      MessageListenerContainer container,
      Runnable listener) {
    var unused =
        guardBatch(
            error,
            batch,
            consumer,
            listener,
            retry -> {
              delegate.handleBatch(error, batch, consumer, container, retry);
              return batch;
            });
  }

  @Override
  public <K, V> ConsumerRecords<K, V> handleBatchAndReturnRemaining(
      Exception error,
      ConsumerRecords<?, ?> batch,
      Consumer<?, ?> consumer,
      MessageListenerContainer container,
      Runnable listener) {
    return guardBatch(
        error,
        batch,
        consumer,
        listener,
        retry -> delegate.handleBatchAndReturnRemaining(error, batch, consumer, container, retry));
  }

  /** The delegate retries a batch by itself, and would skip it if those retries were rejected. */
  private static <T> T guardBatch(
      Exception error,
      ConsumerRecords<?, ?> batch,
      Consumer<?, ?> consumer,
      Runnable listener,
      Function<Runnable, T> handler) {
    throwIfRejected(error, batch, consumer);
    AtomicReference<@Nullable RuntimeException> last = new AtomicReference<>();
    T result =
        handler.apply(
            () -> {
              last.set(null);
              try {
                listener.run();
              } catch (RuntimeException e) {
                last.set(e);
                throw e;
              }
            });
    Optional.ofNullable(last.get()).ifPresent(it -> throwIfRejected(it, batch, consumer));
    return result;
  }

  @Override
  public void handleOtherException(
      Exception error, Consumer<?, ?> consumer, MessageListenerContainer container, boolean batch) {
    delegate.handleOtherException(error, consumer, container, batch);
  }

  @Override
  public boolean seeksAfterHandling() {
    return delegate.seeksAfterHandling();
  }

  @Override
  public boolean deliveryAttemptHeader() {
    return delegate.deliveryAttemptHeader();
  }

  @Override
  public int deliveryAttempt(TopicPartitionOffset offset) {
    return delegate.deliveryAttempt(offset);
  }

  @Override
  public void clearThreadState() {
    delegate.clearThreadState();
  }

  @Override
  public boolean isAckAfterHandle() {
    return delegate.isAckAfterHandle();
  }

  @Override
  public void onPartitionsAssigned(
      Consumer<?, ?> consumer, Collection<TopicPartition> partitions, Runnable publishPause) {
    delegate.onPartitionsAssigned(consumer, partitions, publishPause);
  }

  /** The same for a container with Kafka transactions. */
  private record AfterRollback<K, V>(AfterRollbackProcessor<K, V> delegate)
      implements AfterRollbackProcessor<K, V> {
    @Override
    public void process(
        List<ConsumerRecord<K, V>> records,
        Consumer<K, V> consumer,
        MessageListenerContainer container,
        Exception error,
        boolean recoverable,
        EOSMode mode) {
      if (!rewindIfRejected(error, records, consumer)) {
        delegate.process(records, consumer, container, error, recoverable, mode);
      }
    }

    @Override
    public void processBatch(
        ConsumerRecords<K, V> batch,
        List<ConsumerRecord<K, V>> records,
        Consumer<K, V> consumer,
        MessageListenerContainer container,
        Exception error,
        boolean recoverable,
        EOSMode mode) {
      if (!rewindIfRejected(error, batch, consumer)) {
        delegate.processBatch(batch, records, consumer, container, error, recoverable, mode);
      }
    }

    @Override
    public void clearThreadState() {
      delegate.clearThreadState();
    }

    @Override
    public boolean isProcessInTransaction() {
      return delegate.isProcessInTransaction();
    }
  }
}
