package dev.incumbent.fence.kafka;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.TimeLeft;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("kafka")
final class KafkaFenceTest {
  private static final TokenSpace OTHER = new TokenSpace("other", new ElectionName("orders"));
  private static final Duration AT_MOST = Duration.ofMinutes(1);

  private KafkaScope scope;
  private KafkaFence<String, String> fence;

  @BeforeEach
  void open() throws Exception {
    scope = new KafkaScope();
    fence = scope.open();
  }

  @AfterEach
  void close() {
    scope.close();
  }

  /** A claim opens four clients, each of which would pick the silent server half of the time. */
  @Test
  void claimsGetPastABootstrapServerThatNeverAnswers() throws Exception {
    lead();
    try (TcpProxy silent = new TcpProxy(scope.broker.port)) {
      silent.fallSilent();
      String servers = "127.0.0.1:" + silent.port() + ",127.0.0.1:" + scope.broker.port;
      var successor = scope.open(scope.broker.port, Map.of("bootstrap.servers", servers));
      for (long token = 2; token <= 3; token++) {
        successor.claim(TestClaims.of(token));
        scope.send(successor, token, "of " + token);
      }
    }
    assertThat(scope.committedUpTo("of 3")).endsWith("of 2", "of 3");
  }

  private void lead() throws Exception {
    assertThat(fence.create(SPACE)).isTrue();
    fence.claim(TestClaims.of(1));
  }

  @Test
  void rejectsAClaimWithoutCreatingTheTopic() throws Exception {
    assertThat(fence.findState()).isEmpty();
    assertThatThrownBy(() -> fence.claim(TestClaims.of(1)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("incumbent fence create");
    assertThat(scope.broker.admin.listTopics().names().get()).doesNotContain(scope.fenceTopic);
  }

  @Test
  void createsOnceAndFencesTheLeaderWithAMove() throws Exception {
    lead();
    assertThat(fence.create(SPACE)).isFalse();
    assertThatThrownBy(() -> fence.create(OTHER)).isInstanceOf(RejectedException.class);
    assertThat(fence.move(OTHER, OptionalLong.empty(), AT_MOST)).isEqualTo(2);
    assertThat(fence.move(OTHER, OptionalLong.of(2), AT_MOST)).isEqualTo(2);
    assertThatThrownBy(() -> fence.move(SPACE, OptionalLong.of(2), AT_MOST))
        .isInstanceOf(RejectedException.class);
    assertThatThrownBy(() -> scope.send(fence, 1, "late")).hasMessageContaining("token space");
  }

  @Test
  void rejectsATopicThatDeletesRecordsOrHoldsOthers() throws Exception {
    scope
        .broker
        .admin
        .createTopics(List.of(new NewTopic(scope.fenceTopic, 1, (short) 1)))
        .all()
        .get();
    assertThatThrownBy(() -> fence.create(SPACE)).hasMessageContaining("retention.ms=-1");
    try (var producer = new KafkaProducer<String, String>(KafkaBroker.settings(scope.broker.port));
        var mistaken = KafkaFence.of(KafkaBroker.settings(scope.broker.port), scope.data)) {
      producer.send(scope.record("an order")).get();
      assertThatThrownBy(() -> mistaken.create(SPACE)).hasMessageContaining("a topic of its own");
    }
  }

  @Test
  void abortsAFailedTransactionAndContinues() throws Exception {
    lead();
    AtomicReference<KafkaTransaction<String, String>> escaped = new AtomicReference<>();
    KafkaTransaction.Sends<String, String> failing =
        transaction -> {
          escaped.set(transaction);
          transaction.send(scope.record("aborted")).get();
          assertThat(fence.isInTransaction()).isTrue();
          assertThatThrownBy(() -> scope.send(fence, 1, "nested")).hasMessageContaining("nested");
          throw new IOException("no stock");
        };
    assertThatThrownBy(() -> fence.transaction(writer(1), failing)).hasMessage("no stock");
    assertThatThrownBy(() -> escaped.get().send(scope.record("outside")))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> scope.send(fence, 1, "x".repeat(2 << 20)))
        .isInstanceOf(RecordTooLargeException.class);
    assertThatThrownBy(() ->
            fence.transaction(writer(1), it -> it.send(new ProducerRecord<>("no topic!", "a"))))
        .isInstanceOf(InvalidTopicException.class);
    scope.send(fence, 1, "next");
    assertThat(scope.committedUpTo("next")).containsExactly("next");
  }

  @Test
  void doesNotCommitAfterTheLeaseHasExpired() throws Exception {
    lead();
    AtomicReference<Duration> left = new AtomicReference<>(AT_MOST);
    WriterIdentity expiring =
        new WriterIdentity(SPACE, writer(1).token(), writer(1).grant(), left::get);
    KafkaTransaction.Sends<String, String> slow =
        transaction -> {
          transaction.send(scope.record("expired")).get();
          left.set(Duration.ZERO);
        };
    assertThatThrownBy(() -> fence.transaction(expiring, slow))
        .isInstanceOf(LeadershipLostException.class);
    scope.send(fence, 1, "next");
    assertThat(scope.committedUpTo("next")).containsExactly("next");
  }

  /** Both calls would block for {@code max.block.ms}. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @ResourceLock(KafkaBroker.WIRE)
  void s3_endsABlockedSendWithTheLease(boolean sendsOffsets) throws Exception {
    TcpProxy wire = scope.broker.wire;
    fence = scope.open(wire.port(), Map.of("max.block.ms", 40_000));
    lead();
    AtomicReference<Duration> left = new AtomicReference<>(AT_MOST);
    WriterIdentity expiring =
        new WriterIdentity(SPACE, writer(1).token(), writer(1).grant(), left::get);
    AtomicLong startNanos = new AtomicLong();
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", "127.0.0.1:" + scope.broker.port, "group.id", scope.data),
            new StringDeserializer(),
            new StringDeserializer())) {
      KafkaTransaction.Sends<String, String> blocked =
          transaction -> {
            wire.fallSilent();
            startNanos.set(System.nanoTime());
            CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
                .execute(() -> left.set(Duration.ZERO));
            if (sendsOffsets) {
              var offsets = Map.of(new TopicPartition(scope.data, 0), new OffsetAndMetadata(7));
              transaction.sendOffsets(offsets, consumer.groupMetadata());
            } else {
              var _ = transaction.send(scope.record("blocked"));
            }
          };
      assertThatThrownBy(() -> fence.transaction(expiring, blocked))
          .isInstanceOf(LeadershipLostException.class);
    } finally {
      wire.mend();
    }
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos.get()))
        .isLessThan(Duration.ofSeconds(30));
    assertThat(Thread.interrupted()).isFalse();
    scope.send(fence, 1, "next");
    assertThat(scope.committedUpTo("next")).containsExactly("next");
  }

  /** After a commit that hangs, a last checkpoint has to replace the producer first. */
  @Test
  @ResourceLock(KafkaBroker.WIRE)
  void s3_endsTheReplacementOfAProducerBeforeTheDrainBound() throws Exception {
    TcpProxy wire = scope.broker.wire;
    fence = scope.open(wire.port(), Map.of());
    lead();
    AtomicLong waitNanos = new AtomicLong(Long.MAX_VALUE);
    Leadership draining =
        (Leadership)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Leadership.class, FencedLeadership.class},
                (_, method, args) ->
                    method.getName().equals("drainWaitNanos")
                        ? (Object) (waitNanos.get() - (Long) args[0])
                        : AT_MOST);
    WriterIdentity writer =
        new WriterIdentity(SPACE, writer(1).token(), writer(1).grant(), new TimeLeft(draining));
    KafkaTransaction.Sends<String, String> hangs =
        transaction -> {
          transaction.send(scope.record("hangs")).get();
          wire.fallSilent();
          waitNanos.set(TimeUnit.MILLISECONDS.toNanos(300));
        };
    try {
      assertThatThrownBy(() -> fence.transaction(writer, hangs))
          .isInstanceOf(OutcomeUnknownException.class);

      assertThatThrownBy(() -> fence.transaction(writer, hangs))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("did not complete the change in time");
    } finally {
      wire.mend();
    }
  }

  @Test
  void staysFencedAfterItsOwnAbort() throws Exception {
    lead();
    KafkaTransaction.Sends<String, String> overtaken =
        transaction -> {
          transaction.send(scope.record("aborted")).get();
          scope.open().claim(TestClaims.of(2));
          throw new IOException("no stock");
        };
    assertThatThrownBy(() -> fence.transaction(writer(1), overtaken)).hasMessage("no stock");
    assertThatThrownBy(() -> scope.send(fence, 1, "late")).isInstanceOf(StaleTokenException.class);
  }

  @Test
  void continuesWithANewProducerAfterATransactionTimeout() throws Exception {
    fence = scope.open(scope.broker.port, Map.of("transaction.timeout.ms", 5_000));
    lead();
    KafkaTransaction.Sends<String, String> slow =
        transaction -> {
          transaction.send(scope.record("timed out")).get();
          String id = FenceTopic.transactionalId(fence.findState().orElseThrow());
          var admin = scope.broker.admin;
          Await.until(() ->
              admin.describeTransactions(List.of(id)).description(id).get().state()
                  == TransactionState.COMPLETE_ABORT);
          transaction.send(scope.record("too late"));
        };
    assertThatThrownBy(() -> fence.transaction(writer(1), slow))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("transaction.timeout.ms");
    scope.send(fence, 1, "next");
    assertThat(scope.committedUpTo("next")).containsExactly("next");

    scope.open().claim(TestClaims.of(2));
    assertThatThrownBy(() -> scope.send(fence, 1, "late")).isInstanceOf(StaleTokenException.class);
  }

  /** The steps are: read, initialize, append, read again. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void s3_rejectsAReplacementThatASuccessorOvertakes(int beforeStep) throws Exception {
    lead();
    String id = FenceTopic.transactionalId(fence.findState().orElseThrow());
    scope.broker.admin.fenceProducers(List.of(id)).all().get();
    assertThatThrownBy(() -> scope.send(fence, 1, "failed"))
        .isInstanceOf(UnavailableException.class);

    KafkaFence<String, String> successor = scope.open();
    FutureTask<Boolean> claim =
        new FutureTask<>(() -> {
          successor.claim(TestClaims.of(2));
          return true;
        });
    AtomicInteger steps = new AtomicInteger();
    Runnable overtake =
        () -> {
          if (steps.incrementAndGet() == beforeStep) {
            claim.run();
          }
        };
    WriterIdentity overtaken = WriterIdentity.of(KafkaScope.inSteps(TestClaims.of(1), overtake));
    assertThatThrownBy(() -> fence.transaction(overtaken, it -> it.send(scope.record("late"))))
        .isInstanceOf(StaleTokenException.class);
    assertThat(claim).succeedsWithin(Duration.ZERO);
    scope.send(successor, 2, "next");
    assertThat(scope.committedUpTo("next")).containsExactly("next");
  }

  @Test
  void commitsOffsetsOnlyForTheCurrentLeader() throws Exception {
    lead();
    TopicPartition partition = new TopicPartition(scope.data, 0);
    Map<String, Object> settings =
        Map.of("bootstrap.servers", "127.0.0.1:" + scope.broker.port, "group.id", scope.data);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      var group = consumer.groupMetadata();
      fence.transaction(
          writer(1), it -> it.sendOffsets(Map.of(partition, new OffsetAndMetadata(7)), group));
      scope.open().claim(TestClaims.of(2));
      var later = Map.of(partition, new OffsetAndMetadata(8));
      assertThatThrownBy(() -> fence.transaction(writer(1), it -> it.sendOffsets(later, group)))
          .isInstanceOf(StaleTokenException.class);
      assertThat(consumer.committed(later.keySet()).get(partition).offset()).isEqualTo(7);
    }
  }

  /** A fenced id fails its producer as an expired one does, without a wait of days. */
  @Test
  void replacesOnlyAProducerThatHasSentNothingForAnHour() throws Exception {
    AtomicLong minutes = new AtomicLong();
    var clients = new KafkaClients(KafkaBroker.settings(scope.broker.port), AT_MOST);
    LongSupplier nanos = () -> TimeUnit.MINUTES.toNanos(minutes.get());
    try (var idle = new KafkaFence<String, String>(() -> clients, scope.fenceTopic, nanos);
        FenceTopic topic = new FenceTopic(clients, scope.fenceTopic)) {
      idle.create(SPACE);
      idle.claim(TestClaims.of(1));
      long entries = topic.read().end();
      for (String value : List.of("first", "second")) {
        minutes.addAndGet(59);
        scope.send(idle, 1, value);
      }
      assertThat(topic.read().end()).as("no replacement has been recorded").isEqualTo(entries);

      minutes.addAndGet(30);
      idle.transaction(writer(1), _ -> {});
      minutes.addAndGet(30);
      topic.fence(List.of(idle.findState().orElseThrow()));
      scope.send(idle, 1, "third");
      scope.send(idle, 1, "fourth");
      assertThat(topic.read().end()).isEqualTo(entries + 1);
      assertThat(scope.committedUpTo("fourth"))
          .containsExactly("first", "second", "third", "fourth");
    }
  }

  @Test
  void closesTheProducerOnRelease() throws Exception {
    lead();
    assertThat(producerThreads()).isOne();
    fence.release(TestClaims.of(1).grant());
    Await.until("the producer's thread ends", () -> producerThreads() == 0);
    assertThatThrownBy(() -> scope.send(fence, 1, "late"))
        .isInstanceOf(LeadershipLostException.class);
  }

  private long producerThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> it.getName().contains(scope.fenceTopic))
        .count();
  }
}
