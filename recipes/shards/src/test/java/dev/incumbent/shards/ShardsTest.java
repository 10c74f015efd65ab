package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Outages;
import dev.incumbent.threads.internal.WriteDeadline;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("client")
@Execution(ExecutionMode.CONCURRENT)
class ShardsTest {
  private static final Duration SHORT_TTL = Duration.ofSeconds(3);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String group = "g" + UUID.randomUUID();
  private final List<Incumbent> shortLived = new ArrayList<>();
  private final Queue<StopSignal.Cause> stops = new ConcurrentLinkedQueue<>();
  private final AtomicInteger starts = new AtomicInteger();

  private final ShardWork counted =
      shard -> {
        starts.incrementAndGet();
        shard.stopSignal().await();
        stops.add(shard.stopSignal().cause().orElseThrow());
      };

  @AfterEach
  void closeAll() {
    shortLived.forEach(Incumbent::close);
    coordinator.close();
  }

  private Shards.Builder member(int count) {
    return Shards.of(coordinator.connect(), group).count(count);
  }

  private Shards.Builder shortLivedMember(int count) {
    Incumbent incumbent =
        Incumbent.connect(coordinator.uri(), ClientConfig.of("test").withTtl(SHORT_TTL));
    shortLived.add(incumbent);
    return Shards.of(incumbent, group).count(count);
  }

  @Test
  void fiveMembersThatStartTogetherMoveNothing() {
    List<Shards.Builder> builders =
        IntStream.range(0, 5)
            .mapToObj(_ -> member(32).initialDelay(Duration.ofSeconds(15)))
            .toList();
    Balance.await(builders.stream().map(it -> it.start(counted)).toArray(Shards[]::new));
    assertThat(stops).isEmpty();
  }

  @Test
  void aRollingDeploymentMovesOnlyByPlannedHandOver() {
    Shards a = member(12).start(counted);
    Shards b = member(12).start(counted);
    Balance.await(a, b);
    Shards c = member(12).start(counted);
    Balance.await(a, b, c);
    a.close();
    Balance.await(b, c);
    Shards d = member(12).start(counted);
    Balance.await(b, c, d);
    b.close();
    Balance.await(c, d);

    assertThat(stops).containsOnly(StopSignal.Cause.HANDOVER).hasSize(4 * 4);
  }

  @Test
  void s3_endsAHangingWriteBeforeTheDrainTimeoutOfAHandOver() throws Exception {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Shards a =
        member(1)
            .drainTimeout(Duration.ofSeconds(4))
            .start(shard -> {
              var lease = WriterIdentity.of(shard.leadership()).remaining();
              try {
                var _ =
                    new WriteDeadline(Duration.ofSeconds(30), lease)
                        .await(new CompletableFuture<>());
              } catch (TimeoutException e) {
                failure.complete(e);
              }
            });
    Balance.await(a);
    Shards b = member(1).start();
    Await.until(() -> a.status().members() == 2);

    a.close();

    assertThat(failure.get()).hasMessageContaining("drain bound");
    Balance.await(b);
  }

  @Test
  void handsOverAFewShardsAtATime() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    Shards a =
        member(16)
            .maxMoves(2)
            .drainTimeout(Duration.ofHours(1))
            .start(shard -> {
              counted.run(shard);
              release.await();
            });
    Balance.await(a);
    Shards b = member(16).start();

    Await.until(() -> b.status().longestUnowned().toMillis() > 1_000);
    assertThat(stops).hasSize(2);
    assertThat(b.owned()).isEmpty();
    release.countDown();
    Balance.await(a, b);
  }

  @Test
  void callRunsOnTheOwnerAndNamesItElsewhere() throws Exception {
    Shards a = member(2).address("http://a").start();
    Shards b = member(2).start();
    Shards router = member(2).build();
    Balance.await(a, b);
    int shard = a.owned().getFirst();
    Await.until(() -> router.ownerOf(shard).isPresent());

    assertThat(a.call(shard, () -> Shard.current().number())).isEqualTo(shard);
    assertThat(router.ownerOf(shard)).isEqualTo(a.ownerOf(shard));
    assertThat(router.owned()).isEmpty();
    assertThatThrownBy(() -> b.call(shard, starts::incrementAndGet))
        .hasMessageContaining("at http://a")
        .isInstanceOfSatisfying(
            NotOwnerException.class, it -> assertThat(it.owner()).isEqualTo(a.ownerOf(shard)));
    assertThat(starts).hasValue(0);
  }

  @Test
  void callsDuringAnOutageLeaveNoWorkBehind() throws Exception {
    Shards shards = shortLivedMember(4).start(counted);
    Balance.await(shards);
    AtomicInteger calls = new AtomicInteger();
    Runnable reconnect = coordinator.cutOff(group + "/shard/0");
    Await.until(() -> shards.owned().isEmpty());
    int startsBefore = starts.get();

    for (int key = 0; key < 1_000; key++) {
      int shard = shards.shardOf(key);
      assertThatThrownBy(() -> shards.call(shard, calls::incrementAndGet))
          .isInstanceOf(NotOwnerException.class);
    }
    reconnect.run();
    Balance.await(shards);

    assertThat(shards.call(0, calls::incrementAndGet)).isOne();
    assertThat(starts).hasValueLessThanOrEqualTo(startsBefore + 2 * shards.count());
  }

  @Test
  void aHandOverWaitsForACallAndItsNestedCalls() throws Exception {
    Shards a = member(1).drainTimeout(Duration.ofHours(1)).start();
    Balance.await(a);
    Shards b = member(1).start();
    Balance.await(a, b);

    a.call(
        0,
        () -> {
          var _ = a.drain();
          Shard.current().stopSignal().await();
          assertThat(a.call(0, b::owned)).isEmpty();
          return 0;
        });

    Balance.await(b);
    Await.answer(a.drain());
    a.join();
    Balance.await(a, b);
  }

  @Test
  void h5_rejectsACallInATransactionFromOutsideTheShard() throws Exception {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + group + ";DB_CLOSE_DELAY=-1");
    FencedDataSource database = FencedDataSource.of(h2);
    database.create();
    Shards a = member(2).fencedBy(database.fence()).start();
    Balance.await(a);

    try (Connection outside = database.getConnection()) {
      assertThat(a.call(0, () -> 1)).isOne();
      outside.setAutoCommit(false);
      assertThatThrownBy(() -> a.call(0, () -> 1)).isInstanceOf(RejectedException.class);
    }
    a.call(
        0,
        () -> {
          try (Connection inside = database.getConnection()) {
            inside.setAutoCommit(false);
            assertThatThrownBy(() -> a.call(1, () -> 1)).isInstanceOf(RejectedException.class);
            return a.call(0, () -> 1);
          }
        });
  }

  @Test
  void replacesAPausedMemberFreesItsSlotAndTakesItBack() {
    Shards a = shortLivedMember(6).start();
    Balance.await(a);
    Shards b = shortLivedMember(6).start();
    Balance.await(a, b);

    Runnable wake = coordinator.cutOff(group + "/member/0");
    Balance.await(b);
    Incumbent reader = coordinator.connect();
    ElectionName slot = new ElectionName(group + "/member/0");
    Await.until(() ->
        Await.answer(reader.coordinator().elections().find(slot, Freshness.LINEARIZABLE))
            .value()
            .flatMap(it -> it.view().holder())
            .isEmpty());
    assertThat(a.owned()).isEmpty();

    wake.run();
    Balance.await(a, b);
  }

  @Test
  void aNewMemberTakesOverAfterAllHaveDied() {
    Balance.await(shortLivedMember(4).start(), shortLivedMember(4).start());
    List<Runnable> wakes =
        List.of(coordinator.cutOff(group + "/member/0"), coordinator.cutOff(group + "/member/1"));

    Balance.await(shortLivedMember(4).start());
    wakes.forEach(Runnable::run);
  }

  @Test
  void rejectsAnotherCountUnlessItIsThePreviousOne() {
    Shards old = member(4).start();
    Balance.await(old);
    assertThatThrownBy(() -> member(8).start())
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("into 4 shards, but this member into 8");

    try (Log log = new Log()) {
      Shards next = member(8).previousCount(4).start();
      log.await("owns nothing until");
      assertThat(next.owned()).isEmpty();
      assertThat(old.status().members()).isOne();
      old.close();
      Balance.await(next);
    }
  }

  @Test
  void h3_aNewCountWaitsForShardsThatOutliveTheirMembersSlot() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    Shards old = member(2).drainTimeout(Duration.ofHours(1)).start(_ -> release.await());
    Balance.await(old);
    Shards next = shortLivedMember(1).previousCount(2).start();
    ElectionName slot = new ElectionName(group + "/member/0");
    var elections = coordinator.connect().coordinator().elections();

    try (Log log = new Log()) {
      Await.answer(elections.operate(slot, new OperatorAct.Pause()));
      coordinator.revoke(slot.value());
      Await.until(() -> old.owned().isEmpty());
      var _ = old.drain();
      log.await("may still work with another shard count");
      assertThat(next.owned()).isEmpty();
    } finally {
      release.countDown();
    }
    Balance.await(next);
  }

  @Test
  void admitsOneCountWhenTwoStartTogether() {
    Shards four = member(4).previousCount(8).build();
    Shards eight = member(8).previousCount(4).build();
    four.join();
    eight.join();

    Await.until(() -> four.owned().size() == 4 || eight.owned().size() == 8);
    Shards first = four.owned().isEmpty() ? eight : four;
    Shards second = four.owned().isEmpty() ? four : eight;
    Await.until(() -> second.status().members() == 0);
    assertThat(second.owned()).isEmpty();
    first.close();
    Balance.await(second);
  }

  @Test
  void aMemberThatWakesAfterTheCountChangedOwnsNothing() {
    Shards old = shortLivedMember(8).start();
    Balance.await(old);
    Runnable wake = coordinator.cutOff(group + "/member/0");
    Shards next = shortLivedMember(2).previousCount(8).start();
    Balance.await(next);

    try (Log log = new Log()) {
      wake.run();
      log.await("into 2 shards, but this member into 8");
      assertThat(old.owned()).isEmpty();
    }
  }

  @Test
  void movesShardsAwayFromAMemberWhoseWorkKeepsFailing() {
    Shards healthy = member(4).start();
    Shards broken =
        member(4)
            .start(_ -> {
              throw new IllegalStateException("planted");
            });

    Await.until(() -> broken.status().failures() >= 3 && healthy.owned().size() == 4);
  }

  @Test
  void movesShardsAwayFromAMemberThatCannotClaim() {
    Shards healthy = shortLivedMember(2).fencedBy(new TestFence(true)).start();
    try (Log log = new Log()) {
      shortLivedMember(2)
          .drainTimeout(Duration.ofSeconds(1))
          .fencedBy(new TestFence(false))
          .start();
      log.await("cannot start its work");
      Await.until(() -> healthy.owned().size() == 2);
    }
  }

  @Test
  void abandonsWorkThatIgnoresItsStopSignal() {
    CountDownLatch release = new CountDownLatch(1);
    Shards stuck =
        shortLivedMember(2).drainTimeout(Duration.ofSeconds(1)).start(_ -> release.await());
    Balance.await(stuck);
    Shards other = shortLivedMember(2).start();
    Balance.await(stuck, other);
    stuck.close();
    Balance.await(other);
    release.countDown();
  }

  @Test
  void logsAndMeasuresAShardWithoutAnOwner() throws Exception {
    Shards a = shortLivedMember(2).start();
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    new ShardMetrics(a).bindTo(meters);
    Balance.await(a);
    ElectionName shard = new ElectionName(group + "/shard/1");
    var elections = coordinator.connect().coordinator().elections();

    try (Log log = new Log()) {
      Await.answer(elections.operate(shard, new OperatorAct.Pause()));
      coordinator.revoke(shard.value());
      log.await("1 of 2 shards of");
      Await.until(() -> meters.get("incumbent.shards.unowned").gauge().value() == 1);
      assertThat(meters.get("incumbent.shards.unowned.longest").timeGauge().value()).isPositive();
      assertThat(a.ownerOf(1)).isEqualTo(Optional.empty());

      Await.answer(elections.operate(shard, new OperatorAct.Resume()));
      log.await("have an owner again");
    }
  }

  @Test
  void stopsWhenItsIncumbentIsClosedFirst() {
    Incumbent incumbent = coordinator.connect();
    Shards a = Shards.of(incumbent, group).count(2).start();
    Balance.await(a);
    incumbent.close();
    a.close();
    assertThatThrownBy(a::join).hasMessageContaining("are closed");
  }

  @Test
  void hashesKeysTheSameInEveryVersionAndRejectsBadInput() {
    Shards shards = member(1_000).build();
    assertThat(shards.shardOf("123456789")).isEqualTo((int) (0xCBF43926L % 1_000));
    assertThat(shards.shardOf(-1)).isEqualTo(999);
    assertThatThrownBy(() -> shards.ownerOf(1_000)).hasMessageContaining("Use 0 to 999");
    assertThatThrownBy(() -> member(Shards.MAX_COUNT + 1)).hasMessageContaining("out of range");
    assertThatThrownBy(() -> Shards.of(coordinator.connect(), group).start())
        .hasMessageContaining("Call count()");
    assertThatThrownBy(Shard::current).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void l11_rejectsOptionsThatSurviveOutages() {
    LeadOptions options =
        LeadOptions.defaults()
            .fencedBy(new Outages.MemoryFence())
            .surviveOutages(Duration.ofMinutes(1));

    assertThatThrownBy(() -> member(4).options(options).start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Shards cannot survive outages");
  }

  private record TestFence(boolean isReachable) implements Fence {
    @Override
    public String name() {
      return "test";
    }

    @Override
    public void claim(Claim claim) {
      if (!isReachable) {
        throw new IllegalStateException("planted");
      }
    }
  }

  /** What is logged about this test's group. */
  private final class Log extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(Shards.class.getName());
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    Log() {
      logger.addHandler(this);
    }

    void await(String text) {
      Await.until(
          text, () -> lines.stream().anyMatch(it -> it.contains(group) && it.contains(text)));
    }

    @Override
    public void publish(LogRecord line) {
      lines.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      logger.removeHandler(this);
    }
  }
}
