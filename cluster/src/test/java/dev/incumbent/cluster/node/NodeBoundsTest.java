package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.NodeIdentity;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.cluster.front.FrontServer;
import dev.incumbent.cluster.front.PeerChannels;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.LogEntryCodec;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.hosts.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The bounds of a node's queues, reached. */
@Tag("cluster")
@Timeout(60)
class NodeBoundsTest {
  private static final CoordinatorState EMPTY = CoordinatorState.empty(StateConfig.defaults());
  private static final int MAX_STREAMS = 2;
  private static final int LONG_QUEUE = 4;
  private static final int WINDOW = 16;

  private final Address address = new Address("127.0.0.1", Ports.free(1).getFirst());
  private final FormedCluster.Member self =
      new FormedCluster.Member(new RandomId(0, 1), address, new Address("127.0.0.1", 1));
  private final FormedCluster group =
      new FormedCluster(
          new RandomId(5, 5),
          new FormedCluster.Settings(16, 60_000),
          List.of(self, other(2), other(4)));
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final NodeLoop loop = new NodeLoop("test-loop", System::nanoTime, failure::complete);
  private final ClientStreams clients =
      new ClientStreams(loop, new ClientStreams.Bounds(MAX_STREAMS, LONG_QUEUE));
  private final PeerChannels channels = new PeerChannels();
  private final SystemSources sources = SystemSources.ofMachine();
  private final PeerLinks peers =
      new PeerLinks(new LeaderLink.LinkParts(loop, channels, sources.random()));
  private final NodeServices services =
      NodeServices.begin(
          new NodeStatus.Self(
              () -> new NodeIdentity(self.node(), Optional.of(group)), false, _ -> {}),
          Duration.ZERO,
          EMPTY,
          sources,
          loop,
          clients,
          peers);
  private FrontServer server;

  @BeforeEach
  void listen() {
    server =
        FrontServer.start(
            address,
            new FrontServer.Services(clients, peers, peers, CompletableFuture::completedFuture));
  }

  @AfterEach
  void stop() {
    channels.close();
    server.close();
    loop.close();
    assertThat(failure).isNotDone();
  }

  @Test
  void refusesAStreamMoreThanItsBound() throws Exception {
    loop.start();
    try (RawClient first = RawClient.greeted(address.toString());
        RawClient second = RawClient.greeted(address.toString());
        RawClient third = new RawClient(address.toString())) {
      assertThat(third.await(ServerMessage.Refused.class).failure().code())
          .isEqualTo(FailureCode.UNAVAILABLE);
      assertThat(first.closed).isNotDone();
      assertThat(second.closed).isNotDone();
    }
  }

  /** And gives it once the loop has caught up, though no message comes that would remind it. */
  @Test
  void givesNoRoomForMessagesWhileTheLoopIsBehind() throws Exception {
    loop.start();
    AtomicBoolean behind = new AtomicBoolean(true);
    AtomicLong turns = new AtomicLong();
    try (RawClient client = RawClient.greeted(address.toString())) {
      for (int i = 0; i < 2 * LONG_QUEUE; i++) {
        loop.execute(() -> again(behind, turns));
      }
      for (int id = 1; id <= 10 * WINDOW; id++) {
        client.send(new ClientMessage.Read(id, new Query.NodeStatus(), true));
      }
      long answered = answers(client, WINDOW - 1);
      long seen = turns.get();
      while (turns.get() < seen + 10_000) {
        Thread.onSpinWait();
      }
      answered += client.drain(ServerMessage.ReadAnswer.class);
      assertThat(answered).isLessThanOrEqualTo(WINDOW);
      behind.set(false);
      assertThat(answered + answers(client, (int) (10 * WINDOW - answered))).isEqualTo(10 * WINDOW);
    }
  }

  private void again(AtomicBoolean behind, AtomicLong turns) {
    turns.incrementAndGet();
    if (behind.get()) {
      loop.execute(() -> again(behind, turns));
    }
  }

  private static long answers(RawClient client, int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      client.await(ServerMessage.ReadAnswer.class);
    }
    return count;
  }

  @Test
  void letsTheLogGetNoFurtherAheadOfTheLoopThanItsBound() throws Exception {
    ReplicatedCoordinator replica =
        new ReplicatedCoordinator(
            EMPTY, Optional.empty(), StateConfig.defaults(), loop, services.host());
    AtomicInteger applied = new AtomicInteger();
    Thread applier =
        new Thread(() -> {
          for (int index = 1; index <= ReplicatedCoordinator.MAX_UNREPORTED + 10; index++) {
            replica.apply(1, index, noop(index));
            applied.incrementAndGet();
          }
        });
    applier.start();
    while (applier.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(applied).hasValue(ReplicatedCoordinator.MAX_UNREPORTED);
    loop.start();
    applier.join();
    assertThat(applied).hasValue(ReplicatedCoordinator.MAX_UNREPORTED + 10);
  }

  private static byte[] noop(long random) {
    return LogEntryCodec.encode(new LogEntry(1, random, 0, List.of(new Command.Noop())));
  }

  @Test
  void endsTheOldestStreamOfAPeerThatOpensTooMany() throws Exception {
    loop.start();
    byte[] hello = helloTo(self, other(2));
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    for (int number = 0; number <= PeerLinks.MAX_STREAMS_A_NODE; number++) {
      assertThat(ended).isNotDone();
      CompletableFuture<byte[]> greeted = new CompletableFuture<>();
      channels.open(address, listener(number, greeted, ended)).send(hello);
      assertThat(greeted.get(20, TimeUnit.SECONDS)).isEqualTo(helloTo(other(2), self));
    }
    assertThat(ended.get(20, TimeUnit.SECONDS)).isZero();
  }

  private static FormedCluster.Member other(int port) {
    return new FormedCluster.Member(
        new RandomId(0, port), new Address("127.0.0.1", port), new Address("127.0.0.1", port + 1));
  }

  private byte[] helloTo(FormedCluster.Member addressee, FormedCluster.Member from) {
    return WireFormat.encode(new PeerGreeting(group, from).helloTo(addressee.node().toString()));
  }

  @Test
  void refusesThePeerStreamOfAStranger() throws Exception {
    assertRefused(
        WireFormat.encode(
            new PeerMessage.Hello(WireFormat.VERSION, "other", "unknown", "other", "unknown")));
  }

  @Test
  void refusesAPeerThatLooksForAnotherNode() throws Exception {
    assertRefused(helloTo(other(4), other(2)));
  }

  /** As when a peer's name leads here for a moment. */
  @Test
  void refusesItself() throws Exception {
    assertRefused(helloTo(self, self));
  }

  private void assertRefused(byte[] hello) throws Exception {
    loop.start();
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    channels.open(address, listener(7, new CompletableFuture<>(), ended)).send(hello);
    assertThat(ended.get(20, TimeUnit.SECONDS)).isEqualTo(7);
  }

  private static StreamListener listener(
      int number, CompletableFuture<byte[]> greeted, CompletableFuture<Integer> ended) {
    return new StreamListener() {
      @Override
      public void opened(WireStream stream) {}

      @Override
      public void received(WireStream stream, byte[] message) {
        greeted.complete(message);
      }

      @Override
      public void congested(WireStream stream, boolean congested) {}

      @Override
      public void closed(WireStream stream, boolean byOtherSide) {
        ended.complete(number);
      }
    };
  }

  /** What a session holds can be more than one message tells: that must not end the node. */
  @Test
  void closesAClientsStreamIfAMessageIsTooLargeToSend() throws Exception {
    loop.start();
    ServerMessage endless =
        new ServerMessage.Refused(Failure.of(FailureCode.REJECTED, "x".repeat(17 << 20)));
    try (RawClient client = RawClient.greeted(address.toString())) {
      CompletableFuture<Integer> unused = new CompletableFuture<>();
      long newest = channels.open(address, listener(1, new CompletableFuture<>(), unused)).id();
      loop.execute(
          () -> LongStream.rangeClosed(1, newest).forEach(id -> clients.send(id, endless)));
      assertThat(client.closed.get(20, TimeUnit.SECONDS)).contains("one message");
    }
  }
}
