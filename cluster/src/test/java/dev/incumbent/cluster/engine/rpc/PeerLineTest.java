package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test is the peer: it accepts the line's connections and answers by hand. */
@Tag("cluster")
@Timeout(60)
class PeerLineTest {
  private static final int MAX_BODY = 1_000;
  private static final long LONG_MILLIS = 30_000;
  private static final UUID FORMATION = new UUID(1, 2);
  static final PeerLine.Pair PAIR = new PeerLine.Pair(new PeerIdentity(FORMATION, "n1"), "n2");

  private final AtomicBoolean timerStarted = new AtomicBoolean();
  private final ScheduledExecutorService timer =
      Daemon.timer(task -> {
        timerStarted.set(true);
        return Daemon.thread("test-timer", task);
      });

  private ServerSocketChannel peer;
  private PeerLine line;

  @BeforeEach
  void open() throws IOException {
    peer = ServerSocketChannel.open();
    peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    line = new PeerLine(wayTo(peer), PAIR, Thread::new, timer, () -> {});
  }

  @AfterEach
  void close() throws IOException {
    line.close();
    peer.close();
    timer.shutdownNow();
  }

  /** A pool that all share may be blocked by the application that embeds the node. */
  @Test
  void endsCallsWhoseTimeIsOverOnItsOwnTimer() throws Exception {
    CompletableFuture<byte[]> unheard = line.call(PeerFrame.Kind.VOTE, bytes("a"), 50);

    assertThatThrownBy(() -> text(unheard)).hasCauseInstanceOf(TimeoutException.class);
    assertThat(timerStarted).isTrue();
  }

  @Test
  void answersCallsByTheirNumbersInAnyOrder() throws Exception {
    CompletableFuture<byte[]> first = call("first");
    CompletableFuture<byte[]> second = call("second");
    try (SocketChannel accepted = accepted()) {
      PeerFrame one = PeerFrame.read(accepted, MAX_BODY);
      PeerFrame two = PeerFrame.read(accepted, MAX_BODY);
      reply(accepted, two);
      reply(accepted, one);

      assertThat(text(first)).isEqualTo("first");
      assertThat(text(second)).isEqualTo("second");
    }
  }

  @Test
  void failsPendingCallsOnDisconnectAndReconnectsForTheNext() throws Exception {
    CompletableFuture<byte[]> lost = call("lost");
    try (SocketChannel accepted = accepted()) {
      PeerFrame.read(accepted, MAX_BODY);
    }
    assertThatThrownBy(() -> text(lost)).hasCauseInstanceOf(IOException.class);

    CompletableFuture<byte[]> next = call("next");
    try (SocketChannel accepted = accepted()) {
      reply(accepted, PeerFrame.read(accepted, MAX_BODY));
      assertThat(text(next)).isEqualTo("next");
    }
  }

  @Test
  void failsACallToAClosedPort() throws IOException {
    peer.close();

    assertThatThrownBy(() -> text(call("a"))).hasMessageContaining("refused");
  }

  @Test
  void closesASilentConnection() throws Exception {
    // Connecting may take longer than the short call has.
    CompletableFuture<byte[]> first = call("first");
    try (SocketChannel silent = accepted()) {
      reply(silent, PeerFrame.read(silent, MAX_BODY));
      assertThat(text(first)).isEqualTo("first");

      CompletableFuture<byte[]> unheard = line.call(PeerFrame.Kind.VOTE, bytes("a"), 50);

      assertThatThrownBy(() -> text(unheard)).hasCauseInstanceOf(TimeoutException.class);
      assertThatThrownBy(
              () -> {
                // The call, unless its time was over before it was written.
                PeerFrame.read(silent, MAX_BODY);
                PeerFrame.read(silent, MAX_BODY);
              })
          .hasMessage("the connection ended");
    }
  }

  @Test
  void keepsAConnectionOnWhichOthersAreAnswered() throws Exception {
    CompletableFuture<byte[]> slow = line.call(PeerFrame.Kind.VOTE, bytes("slow"), 3_000);
    CompletableFuture<byte[]> quick = call("quick");
    try (SocketChannel accepted = accepted()) {
      PeerFrame.read(accepted, MAX_BODY);
      reply(accepted, PeerFrame.read(accepted, MAX_BODY));
      assertThat(text(quick)).isEqualTo("quick");
      assertThatThrownBy(() -> text(slow)).hasCauseInstanceOf(TimeoutException.class);

      CompletableFuture<byte[]> later = call("later");
      reply(accepted, PeerFrame.read(accepted, MAX_BODY));
      assertThat(text(later)).isEqualTo("later");
    }
  }

  @Test
  void reportsWhyThePeerRejectedIt() throws Exception {
    CompletableFuture<byte[]> call = call("a");
    try (SocketChannel accepted = peer.accept()) {
      PeerFrame.failure(PeerFrame.NO_CALL, "peer protocol version 2: known is 1").writeTo(accepted);

      assertThatThrownBy(() -> text(call)).hasMessageContaining("version 2: known is 1");
    }
  }

  @Test
  void asksNothingOfAnotherNodeThatHasComeToThePeersAddress() throws Exception {
    CompletableFuture<byte[]> call = call("a");
    try (SocketChannel accepted = peer.accept()) {
      PeerFrame.read(accepted, MAX_BODY);
      PeerIdentity other = new PeerIdentity(new UUID(3, 4), "n9");
      other.helloTo("n1").frame().writeTo(accepted);

      assertThatThrownBy(() -> text(call)).hasMessageContaining("but reached node n9 of formation");
      assertThatThrownBy(() -> PeerFrame.read(accepted, MAX_BODY))
          .hasMessage("the connection ended");
    }
  }

  @Test
  void endsWhatIsOpenWhenItIsClosed() {
    CompletableFuture<byte[]> open = call("a");

    line.close();

    assertThatThrownBy(() -> text(open)).isInstanceOf(ExecutionException.class);
    assertThatThrownBy(() -> text(call("b"))).hasMessageContaining("closed");
  }

  private CompletableFuture<byte[]> call(String body) {
    return line.call(PeerFrame.Kind.VOTE, bytes(body), LONG_MILLIS);
  }

  /** Answers a line's hello as the peer that it looks for. */
  static void greet(SocketChannel channel) throws IOException {
    PeerHello hello = PeerHello.read(PeerFrame.read(channel, MAX_BODY));
    new PeerIdentity(hello.formation(), hello.to()).helloTo(hello.from()).frame().writeTo(channel);
  }

  /** The line's next connection, behind both hellos. */
  private SocketChannel accepted() throws IOException {
    SocketChannel channel = peer.accept();
    greet(channel);
    return channel;
  }

  /** Says the same back. */
  private static void reply(SocketChannel channel, PeerFrame request) throws IOException {
    new PeerFrame(PeerFrame.Kind.REPLY, request.call(), request.body()).writeTo(channel);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(CompletableFuture<byte[]> answer) throws Exception {
    return new String(answer.get(LONG_MILLIS, TimeUnit.MILLISECONDS), StandardCharsets.UTF_8);
  }

  private static PeerLine.Endpoint wayTo(ServerSocketChannel socket) throws IOException {
    InetSocketAddress address = (InetSocketAddress) socket.getLocalAddress();
    return new PeerLine.Endpoint(
        address.getHostString(), address.getPort(), 5_000, MAX_BODY, TransportSecurity.NONE);
  }
}
