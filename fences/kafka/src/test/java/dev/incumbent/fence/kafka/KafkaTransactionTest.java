package dev.incumbent.fence.kafka;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.CallWatch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The interrupt that ends a blocked send reaches nothing else. A mock decides when it returns. */
@Timeout(60)
final class KafkaTransactionTest {
  private static final ProducerRecord<String, String> RECORD = new ProducerRecord<>("topic", "a");

  @Test
  void interruptsNoWorkWhoseSendReturnsAsTheLeaseEnds() {
    CountDownLatch isChecking = new CountDownLatch(1);
    CompletableFuture<Duration> lease = new CompletableFuture<>();
    Supplier<Duration> remaining =
        () -> {
          isChecking.countDown();
          return lease.completeOnTimeout(Duration.ZERO, 5, TimeUnit.SECONDS).join();
        };
    KafkaTransaction<String, String> transaction = blockedUntil(isChecking, remaining);
    try {
      var _ = transaction.send(RECORD);
      lease.complete(Duration.ZERO);

      awaitTheWatchThread();

      assertThat(Thread.interrupted()).isFalse();
    } finally {
      transaction.end();
    }
  }

  @Test
  void interruptsTheThreadThatSendsForTheWork() {
    var transaction = blockedUntil(new CountDownLatch(1), () -> Duration.ZERO);
    FutureTask<?> send = new FutureTask<>(() -> transaction.send(RECORD));
    new Thread(send).start();
    try {
      assertThatThrownBy(send::get)
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(LeadershipLostException.class);
    } finally {
      send.cancel(true);
      transaction.end();
    }
  }

  /** All watches share one thread, so the earlier check is complete when a new watch fires. */
  private static void awaitTheWatchThread() {
    CompletableFuture<Boolean> fired = new CompletableFuture<>();
    CallWatch watch = CallWatch.aborting(() -> true, () -> fired.complete(true));
    try (watch) {
      fired.join();
    }
  }

  private static KafkaTransaction<String, String> blockedUntil(
      CountDownLatch latch, Supplier<Duration> remaining) {
    MockProducer<String, String> producer =
        new MockProducer<>() {
          @Override
          public synchronized Future<RecordMetadata> send(ProducerRecord<String, String> record) {
            try {
              latch.await();
            } catch (InterruptedException e) {
              throw new InterruptException(e);
            }
            return new CompletableFuture<>();
          }
        };
    return new KafkaTransaction<>(
        producer, new WriterIdentity(SPACE, writer(1).token(), writer(1).grant(), remaining));
  }
}
