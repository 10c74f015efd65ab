package dev.incumbent.fence.kafka;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;

/** Describes the fence to the kit. Each grant writes through the handle that claimed it first. */
final class KafkaKitAdapter {
  private final KafkaScope scope = new KafkaScope();
  private final TcpProxy wire = scope.broker.wire;
  private final KafkaFence<String, String> unclaimed = scope.open();
  private final Map<GrantId, KafkaFence<String, String>> owners = new ConcurrentHashMap<>();
  private final Map<String, Long> acknowledged = new ConcurrentSkipListMap<>();
  private final AtomicLong highestClaim = new AtomicLong();

  KafkaKitAdapter() throws Exception {}

  FenceUnderTest underTest() {
    unclaimed.create(TestClaims.SPACE);
    return FenceUnderTest.of(TestClaims.SPACE, Handle::new, this::write, this::effects)
        .endsStaleLeaderships(this::writeAs)
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints(this::writeCheckpoint)
        .waitsForSlowWrites(this::writeSlowly)
        .abandonsUnansweredWrites(this::commitUnanswered)
        .misconfiguredBy(
            () -> KafkaFence.of(KafkaBroker.settings(scope.broker.port), "missing-fence"))
        .halfWrites(PassedWrites.ENDED, this::leaveOpen)
        .obstructedBy(() -> {
          wire.fallSilent();
          return wire::mend;
        })
        .losesWriteReplies(
            this::writeLosingReplies,
            effect -> Collections.frequency(scope.committedUpTo(effect), effect))
        .losesClaimReplies(this::losingTheReplyToItsEntry)
        .pausesClaims((claim, between) -> new Handle().claim(KafkaScope.inSteps(claim, between)))
        .splitWrites(this::checkThenSend)
        .patience(Duration.ofSeconds(90))
        .closedBy(scope::close);
  }

  private final class Handle implements Fence {
    private final KafkaFence<String, String> fence = scope.open(wire.port(), Map.of());

    @Override
    public String name() {
      return fence.name();
    }

    @Override
    public void claim(Claim claim) throws InterruptedException {
      fence.claim(claim);
      owners.putIfAbsent(claim.grant(), fence);
      highestClaim.accumulateAndGet(claim.token().value(), Math::max);
    }

    @Override
    public void release(GrantId grant) {
      fence.release(grant);
    }

    @Override
    public void rehearse() {
      fence.rehearse();
    }
  }

  private void transaction(Claim writer, String effect, KafkaTransaction.Sends<String, String> work)
      throws Exception {
    owners.getOrDefault(writer.grant(), unclaimed).transaction(WriterIdentity.of(writer), work);
    acknowledged.put(effect, writer.token().value());
  }

  private void writeAs(Leadership leader, String effect, Runnable callback) throws Exception {
    owners
        .getOrDefault(leader.grant(), unclaimed)
        .transaction(
            leader,
            it -> {
              callback.run();
              it.send(scope.record(effect));
            });
    acknowledged.put(effect, leader.token().value());
  }

  private void writeCheckpoint(Leadership leader, String effect, Runnable callback)
      throws Exception {
    owners
        .getOrDefault(leader.grant(), unclaimed)
        .transaction(WriterIdentity.of(leader), it -> it.send(scope.record(effect)));
    acknowledged.put(effect, leader.token().value());
  }

  private void writeSlowly(Claim writer, String effect) throws Exception {
    wire.delayBy(Duration.ofMillis(50));
    try {
      write(writer, effect);
    } finally {
      wire.mend();
    }
  }

  private void commitUnanswered(Claim writer, String effect) throws Exception {
    try {
      transaction(
          writer,
          effect,
          it -> {
            it.send(scope.record(effect)).get();
            wire.fallSilent();
          });
    } finally {
      wire.mend();
    }
  }

  private void write(Claim writer, String effect) throws Exception {
    transaction(writer, effect, it -> it.send(scope.record(effect)));
  }

  /**
   * A commit returns shortly before its records become visible, so this waits for those of the
   * current leader. Those of its predecessors must be visible when the claim returns.
   */
  private Set<String> effects() {
    acknowledged.values().removeIf(token -> token < highestClaim.get());
    Set<String> expected = Set.copyOf(acknowledged.keySet());
    if (!expected.isEmpty()) {
      Await.until("commits are visible", () -> scope.committed.read().containsAll(expected));
    }
    return Set.copyOf(scope.committed.read());
  }

  /** Pauses after the broker has accepted the record, before the commit. */
  private Step leaveOpen(Claim writer, String effect) throws Exception {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    Future<?> write =
        begin(() ->
            transaction(
                writer,
                effect,
                it -> {
                  it.send(scope.record(effect)).get();
                  sent.complete(null);
                  resumed.join();
                }));
    Await.answer(sent);
    return () -> {
      resumed.complete(null);
      write.get();
    };
  }

  /** Loses the reply to the record, and then that to the commit. */
  private void writeLosingReplies(Claim writer, String effect) throws Exception {
    try (TopicTail all = new TopicTail(scope.broker.port, scope.data, "read_uncommitted")) {
      transaction(
          writer,
          effect,
          it -> {
            wire.swallowRepliesTo(effect);
            Future<?> mended = mendWhen(() -> all.read().contains(effect));
            it.send(scope.record(effect)).get();
            mended.get();
            wire.swallowReplies();
            mendWhen(() -> scope.committed.read().contains(effect));
          });
    }
  }

  private Fence losingTheReplyToItsEntry() {
    long before = highestClaim.get();
    wire.swallowRepliesTo("\tCLAIM\t");
    mendWhen(() -> unclaimed.findState().orElseThrow().token() > before);
    return new Handle();
  }

  private Future<?> mendWhen(Await.Condition applied) {
    return begin(() -> {
      try {
        Await.until("the request is applied", applied);
      } finally {
        wire.mend();
      }
    });
  }

  /** The control: reads the fence, stalls briefly, and sends outside any transaction. */
  private void checkThenSend(Claim writer, String effect) throws Exception {
    Optional<RuntimeException> rejection =
        unclaimed
            .findState()
            .flatMap(it -> it.findRejection(WriterIdentity.of(writer)))
            .map(it -> it.toException());
    if (rejection.isPresent()) {
      throw rejection.get();
    }
    // A claim's entry is visible some requests before the claim returns, so the gap must be longer.
    Thread.sleep(1_000);
    try (Producer<String, String> plain =
        new KafkaProducer<>(KafkaBroker.settings(scope.broker.port))) {
      plain.send(scope.record(effect)).get();
    }
  }

  private static Future<?> begin(Step step) {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          step.run();
          return null;
        });
    new Thread(task, "kafka-kit").start();
    return task;
  }
}
