package dev.incumbent.cluster.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireLimits;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.error.RejectedException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
@Timeout(60)
class FrontServerTest {
  private static final long BOUND_SECONDS = 20;
  static final Keepalive SHORT = new Keepalive(Duration.ofMillis(200), Duration.ofMillis(200));

  /** Takes no pause of a busy machine for a silence. */
  private static final Keepalive PATIENT =
      new Keepalive(Duration.ofSeconds(20), Duration.ofSeconds(20));

  /** Notes what is told, and gives no room for more by itself. */
  static class Told implements StreamListener {
    private final BlockingQueue<WireStream> opened = new LinkedBlockingQueue<>();
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> congested = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> closed = new LinkedBlockingQueue<>();

    @Override
    public void opened(WireStream stream) {
      opened.add(stream);
    }

    @Override
    public void received(WireStream stream, byte[] message) {
      received.add(message);
    }

    @Override
    public void congested(WireStream stream, boolean is) {
      congested.add(is);
    }

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {
      closed.add(byOtherSide ? "by the other side" : "by us");
    }
  }

  private final Told sessions = new Told();
  private int port;
  private FrontServer server;

  @BeforeEach
  void listen() throws IOException {
    port = Ports.free(1).getFirst();
    server = start(port, PATIENT);
  }

  private void listenImpatiently() {
    server.close();
    port = Ports.free(1).getFirst();
    server = start(port, SHORT);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private FrontServer start(int at, Keepalive keepalive) {
    FrontServer.Services services =
        new FrontServer.Services(sessions, new Told(), new Told(), FrontServerTest::form);
    return FrontServer.start(
        new Address("127.0.0.1", at), services, keepalive, TransportSecurity.NONE);
  }

  static CompletableFuture<byte[]> form(byte[] request) {
    if (request[0] != 1) {
      return CompletableFuture.failedFuture(
          CodecException.unknownFormat("formation message", request[0], 1));
    }
    return CompletableFuture.completedFuture(new byte[] {1, (byte) (request[1] + 1)});
  }

  static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T taken = queue.poll(BOUND_SECONDS, TimeUnit.SECONDS);
    assertThat(taken).as("something within " + BOUND_SECONDS + " s").isNotNull();
    return taken;
  }

  @Test
  void carriesMessagesBothWays() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      caller.stream.send(new byte[] {1, 2});
      assertThat(take(sessions.received)).containsExactly(1, 2);
      stream.send(new byte[] {3});
      assertThat(take(caller.received)).containsExactly(3);
    }
  }

  @Test
  void carriesLargeMessagesInOrder() throws Exception {
    try (Caller caller = new Caller(port, 100)) {
      WireStream stream = take(sessions.opened);
      for (int i = 0; i < 7; i++) {
        byte[] message = new byte[1_000_000];
        message[999_999] = (byte) i;
        stream.send(message);
      }
      for (int i = 0; i < 7; i++) {
        assertThat(take(caller.received)[999_999]).isEqualTo((byte) i);
      }
    }
  }

  @Test
  void reportsARemoteClose() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      take(sessions.opened);
      caller.stream.send(new byte[] {7});
      caller.stream.close();
      assertThat(take(sessions.received)).containsExactly(7);
      assertThat(take(sessions.closed)).isEqualTo("by the other side");
    }
  }

  @Test
  void reportsAConnectionResetAsARemoteClose() throws Exception {
    try (TcpProxy proxy = new TcpProxy(port);
        Caller caller = new Caller(proxy.port(), 10)) {
      take(sessions.opened);
      proxy.reset();
      assertThat(take(sessions.closed)).isEqualTo("by the other side");
      assertThat(caller.whyClosed()).isNotEmpty();
    }
  }

  /** An interrupt closes the channel of a thread that blocks; none does here. */
  @Test
  void sendsFromAThreadThatWasInterrupted() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      Thread.currentThread().interrupt();
      stream.send(new byte[] {1});
      assertThat(Thread.interrupted()).isTrue();
      assertThat(take(caller.received)).containsExactly(1);
    }
  }

  /** A silence is no closing. */
  @Test
  void reportsASilentConnectionAsClosedLocally() throws Exception {
    listenImpatiently();
    try (TcpProxy proxy = new TcpProxy(port);
        Caller caller = new Caller(proxy.port(), 10)) {
      take(sessions.opened);
      proxy.fallSilent();
      assertThat(take(sessions.closed)).isEqualTo("by us");
      assertThat(caller.received).isEmpty();
    }
  }

  @Test
  void keepsAnIdleStreamWhoseOtherSideLives() throws Exception {
    listenImpatiently();
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      assertThat(sessions.closed.poll(1, TimeUnit.SECONDS)).isNull();
      stream.send(new byte[] {1});
      assertThat(take(caller.received)).containsExactly(1);
    }
  }

  @Test
  void reportsItsOwnCloseAsLocalAndFlushesEarlierMessages() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      stream.send(new byte[] {1});
      stream.close();
      stream.send(new byte[] {2});
      assertThat(take(sessions.closed)).isEqualTo("by us");
      assertThat(caller.whyClosed()).isEqualTo("the remote side closed the stream");
      assertThat(caller.received).hasSize(1);
    }
  }

  /** Also when the other side goes on sending: its words are not an error that takes them back. */
  @Test
  void reportsWhyItRejectsAStream() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      for (int i = 0; i < 10; i++) {
        caller.stream.send(new byte[100_000]);
      }
      stream.refuse("not here");
      assertThat(caller.whyClosed()).isEqualTo("not here");
      assertThat(take(sessions.closed)).isEqualTo("by us");
    }
  }

  @Test
  void reportsStreamsAsClosedLocallyWhenTheServerStops() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      take(sessions.opened);
      server.close();
      assertThat(take(sessions.closed)).isEqualTo("by us");
      assertThat(caller.whyClosed()).isNotEmpty();
    }
  }

  @Test
  void letsNoMoreMessagesInThanItsWindowUntilTheyAreConsumed() throws Exception {
    int window = WireLimits.NODE.window();
    try (Caller caller = new Caller(port, 10)) {
      WireStream stream = take(sessions.opened);
      for (int i = 0; i < window + 5; i++) {
        caller.stream.send(new byte[] {(byte) i});
      }
      for (int i = 0; i < window; i++) {
        assertThat(take(sessions.received)).containsExactly(i);
      }
      assertThat(sessions.received.poll(200, TimeUnit.MILLISECONDS)).isNull();
      stream.consumed();
      assertThat(take(sessions.received)).containsExactly(window);
      assertThat(sessions.received.poll(200, TimeUnit.MILLISECONDS)).isNull();
      for (int i = 1; i < 5; i++) {
        stream.consumed();
        assertThat(take(sessions.received)).containsExactly(window + i);
      }
    }
  }

  @Test
  void reportsWhenASlowReaderBecomesCongestedAndWhenItRecovers() throws Exception {
    try (Caller caller = new Caller(port, 1)) {
      WireStream stream = take(sessions.opened);
      int sent = 0;
      while (sessions.congested.isEmpty()) {
        stream.send(new byte[100_000]);
        sent++;
      }
      assertThat(take(sessions.congested)).isTrue();
      assertThat(sent).isLessThan(200);
      caller.consume(sent);
      assertThat(take(sessions.congested)).isFalse();
      for (int i = 0; i < sent; i++) {
        assertThat(take(caller.received)).hasSize(100_000);
      }
    }
  }

  @Test
  void endsTheStreamOfAReaderThatFallsTooFarBehind() throws Exception {
    try (Caller caller = new Caller(port, 1)) {
      WireStream stream = take(sessions.opened);
      int sent = 0;
      while (sessions.closed.isEmpty() && sent < 1_000) {
        stream.send(new byte[100_000]);
        sent++;
      }
      assertThat(take(sessions.closed)).isEqualTo("by us");
      caller.consume(sent);
      assertThat(caller.whyClosed()).contains("the limit is 8388608");
    }
  }

  @Test
  void refusesAMessageOverOneMebibyte() throws Exception {
    try (Caller caller = new Caller(port, 10)) {
      take(sessions.opened);
      caller.stream.send(new byte[WireFormat.MAX_MESSAGE_BYTES + 1]);
      assertThat(caller.whyClosed()).contains("1048577").contains("1048576");
      assertThat(take(sessions.closed)).isEqualTo("by us");
      assertThat(sessions.received).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET / HTTP/1.1\r\n\r\n", "\0\0\0\0\1", "\0\0\0\13\0INCUMBENT\2\1"})
  void rejectsAClientOfAnotherProtocol(String words) throws Exception {
    try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port)) {
      stranger.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
      stranger.setSoTimeout(10_000);
      assertThat(new String(stranger.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
          .containsAnyOf("exceeds the limit", "does not start with a hello", "wire version 2");
      assertThat(sessions.opened).isEmpty();
    }
  }

  /**
   * A client of version 1, byte by byte, and one that speaks later versions as well: hello, then a
   * message.
   */
  @ParameterizedTest
  @ValueSource(strings = {"\0\0\0\13\0INCUMBENT\1\1", "\0\0\0\14\0INCUMBENT\1\1\3"})
  void servesClientsOfEveryVersion(String hello) throws Exception {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String words = hello + "\0\0\0\2\1ab";
      client.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
      assertThat(take(sessions.received)).containsExactly('a', 'b');
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\0\0\0\13\0INCUMBENT\1\2", "\0\0\0\13\0INCUMBENT\1\3"})
  void repliesToVersion1NodesWithTheSupportedVersion(String hello) throws Exception {
    try (Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
      node.getOutputStream().write(hello.getBytes(StandardCharsets.ISO_8859_1));
      node.setSoTimeout(10_000);
      assertThat(new String(node.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
          .contains("wire version 1 of ")
          .contains("this node supports 2");
    }
  }

  /** The system gives a dead node's port to whoever connects, and sometimes to several. */
  @Test
  void listensOnAPortThatItsOwnOutgoingConnectionWasAssigned() throws Exception {
    int attempts = 1;
    while (!listensAtAPortOfOurs(attempts)) {
      attempts++;
    }
  }

  private boolean listensAtAPortOfOurs(int attempts) throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Caller caller = new Caller(other.getLocalPort(), 1);
        Socket taken = other.accept();
        FrontServer again = start(taken.getPort(), SHORT)) {
      assertThat(again).isNotNull();
      assertThat(caller.received).isEmpty();
      return true;
    } catch (RejectedException e) {
      assertThat(attempts).as("ports tried, the last: " + e).isLessThan(10);
      return false;
    }
  }

  @Test
  void reportsThatItsPortIsInUse() {
    assertThatThrownBy(() -> start(port, SHORT))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("127.0.0.1:" + port)
        .hasMessageContaining("in use");
  }

  @ParameterizedTest
  @CsvSource({"203.0.113.77, no network interface", "no-such-host.invalid, cannot be resolved"})
  void reportsThatAnAddressIsNotLocal(String host, String cause) {
    FrontServer.Services services =
        new FrontServer.Services(sessions, sessions, sessions, FrontServerTest::form);
    assertThatThrownBy(() -> FrontServer.start(new Address(host, port), services))
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll(host + ":" + port, cause);
  }
}
