package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fencing.internal.MissingHooks;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.kafka.KafkaException;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.ContainerProperties.EOSMode;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The error handler of a bound Kafka container. A record that a fence rejects, or that fails after
 * the stop signal, stays uncommitted and is delivered again. All other errors go to the container's
 * own handler.
 *
 * <p>Threads: thread-safe. It runs on the consumer threads, which have the leadership.
 */
final class RejectedRecordHandler implements CommonErrorHandler {
  private final CommonErrorHandler delegate;
  private final RejectedRecords rejected;

  private RejectedRecordHandler(CommonErrorHandler delegate, RejectedRecords rejected) {
    this.rejected = rejected;
    this.delegate = delegate;
  }

  /** A transactional container without a handler leaves errors to its rollback processor. */
  static <K, V> void install(
      AbstractMessageListenerContainer<K, V> container, RejectedRecords rejected) {
    CommonErrorHandler own = container.getCommonErrorHandler();
    if (own != null || !isTransactional(container.getContainerProperties())) {
      container.setCommonErrorHandler(
          new RejectedRecordHandler(
              Objects.requireNonNullElseGet(own, DefaultErrorHandler::new), rejected));
    }
    container.setAfterRollbackProcessor(
        new AfterRollback<>(container.getAfterRollbackProcessor(), rejected));
  }

  static boolean isTransactional(ContainerProperties properties) {
    // By name, because this property is deprecated for removal. Without a setter, it is never set.
    String second = "transactionManager";
    BeanWrapperImpl bean = new BeanWrapperImpl(properties);
    if (bean.isWritableProperty(second) && !bean.isReadableProperty(second)) {
      throw MissingHooks.rejection(
          "spring-kafka",
          "a container with a transactionManager would retry a failed record without a rollback");
    }
    return properties.getKafkaAwareTransactionManager() != null
        || (bean.isReadableProperty(second) && bean.getPropertyValue(second) != null);
  }

  /** The container commits the offsets if its handler returns normally. */
  private void throwIfRejected(
      Exception error, Iterable<? extends ConsumerRecord<?, ?>> records, Consumer<?, ?> consumer) {
    if (rejected.rewind(error, records, consumer)) {
      throw new KafkaException("The records were rejected", KafkaException.Level.DEBUG, error);
    }
  }

  @Override
  public boolean handleOne(
      Exception error,
      ConsumerRecord<?, ?> record,
      Consumer<?, ?> consumer,
      MessageListenerContainer container) {
    if (RejectedRecords.isRejection(error, CurrentLeadership.find())) {
      rejected.backOff(error, RejectedRecords.firstOffsets(List.of(record)));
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
    var _ =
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
  private <T> T guardBatch(
      Exception error,
      ConsumerRecords<?, ?> batch,
      Consumer<?, ?> consumer,
      Runnable listener,
      Function<Runnable, T> handler) {
    throwIfRejected(error, batch, consumer);
    AtomicReference<@Nullable RuntimeException> last = new AtomicReference<>();
    T result =
        handler.apply(() -> {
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

  /** Overrides a method of Spring Kafka 4.2, which the version that we compile against lacks. */
  public void clearThreadStateFor(Collection<TopicPartition> partitions) {
    ReflectionUtils.invokeMethod(
        ClassUtils.getMethod(CommonErrorHandler.class, "clearThreadStateFor", Collection.class),
        delegate,
        partitions);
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
  private record AfterRollback<K, V>(
      AfterRollbackProcessor<K, V> delegate, RejectedRecords rejected)
      implements AfterRollbackProcessor<K, V> {
    @Override
    public void process(
        List<ConsumerRecord<K, V>> records,
        Consumer<K, V> consumer,
        MessageListenerContainer container,
        Exception error,
        boolean recoverable,
        EOSMode mode) {
      if (!rejected.rewind(error, records, consumer)) {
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
      if (!rejected.rewind(error, batch, consumer)) {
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
