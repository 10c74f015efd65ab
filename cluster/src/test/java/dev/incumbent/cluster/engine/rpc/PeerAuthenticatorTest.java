package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.tls.HandshakeGate;
import dev.incumbent.cluster.tls.TestCredentials;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Raft port with TLS, behind which every frame is echoed. */
@Tag("cluster")
@Timeout(180)
class PeerAuthenticatorTest {
  private static final int MAX_BODY = 4 << 20;

  @TempDir Path directory;
  private final List<AutoCloseable> toClose = new ArrayList<>();
  private TestCredentials credentials;
  private ServerSocketChannel listener;

  @BeforeEach
  void listen() throws IOException {
    credentials = new TestCredentials(directory);
    TransportSecurity security = closeLater(TestCredentials.server(credentials.node()));
    PeerAuthenticator authenticator = closeLater(new PeerAuthenticator(security));
    listener =
        closeLater(
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256));
    Daemon.thread("test-accept", () -> accept(authenticator)).start();
  }

  private void accept(PeerAuthenticator authenticator) {
    try {
      while (true) {
        SocketChannel socket = listener.accept();
        Daemon.thread("test-echo", () -> echo(authenticator, socket)).start();
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  private static void echo(PeerAuthenticator authenticator, SocketChannel socket) {
    try (socket) {
      PeerConnection connection = authenticator.accept(socket);
      while (true) {
        PeerFrame.read(connection.in(), MAX_BODY).writeTo(connection.out());
      }
    } catch (IOException _) {
      // The peer sees the connection end.
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable it : toClose) {
      it.close();
    }
  }

  @Test
  void carriesANodesLargeFramesUntilThatNodeIsRevoked() throws Exception {
    Path other =
        TestCredentials.write(
            directory.resolve("other.pem"),
            credentials.authority.credential(
                credentials.authority.issue("other", "incumbent:node")));
    PeerConnection connection = secure(other);
    byte[] body = new byte[3 << 20];
    new Random(1).nextBytes(body);
    assertThat(call(connection, body).body()).isEqualTo(body);

    credentials.revoke("other");

    assertThatThrownBy(() -> PeerFrame.read(connection.in(), MAX_BODY))
        .isInstanceOf(IOException.class);
    assertThat(call(secure(other), new byte[1]).text()).contains("'other' is revoked");
  }

  @Test
  void rejectsAnAdminAndAPlainPeer() throws Exception {
    assertThat(call(secure(credentials.admin("anna")), new byte[1]).text())
        .contains("lacks the node permission");
    assertThat(call(PeerConnection.plain(connect(), ByteBuffer.allocate(0)), new byte[1]).text())
        .contains("requires TLS");
  }

  @Test
  void strangersAreBoundedInNumberAndTimeAndDoNotKeepANodeOut() throws Exception {
    List<SocketChannel> strangers = new ArrayList<>();
    long startNanos = System.nanoTime();
    for (int i = 0; i < PeerAuthenticator.MAX_HANDSHAKES + 20; i++) {
      strangers.add(connect());
      strangers.get(i).configureBlocking(false);
    }
    Await.until(() -> countClosed(strangers) >= 20);
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .as("evicted, not timed out")
        .isLessThan(HandshakeGate.TIME_LIMIT);

    PeerConnection node = secure(credentials.node());

    Await.until(() -> countClosed(strangers) == strangers.size());
    assertThat(call(node, new byte[] {7}).body()).containsExactly(7);
  }

  @Test
  void aRejectedNodeDoesNotRedialAtFullSpeed() throws Exception {
    TransportSecurity admin = closeLater(TestCredentials.client(credentials.admin("anna")));
    PeerLine.Endpoint way =
        new PeerLine.Endpoint(
            "127.0.0.1", listener.socket().getLocalPort(), 5_000, MAX_BODY, admin);
    PeerLine line =
        closeLater(
            new PeerLine(
                way,
                PeerLineTest.PAIR,
                Thread::new,
                Daemon.timer(task -> Daemon.thread("test-timer", task)),
                () -> {}));
    long startNanos = System.nanoTime();

    for (int i = 0; i < 4; i++) {
      assertThatThrownBy(() -> Await.answer(line.call(PeerFrame.Kind.VOTE, new byte[1], 60_000)))
          .hasMessageContaining("lacks the node permission");
    }

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isGreaterThanOrEqualTo(Duration.ofMillis(3 * PeerLine.REJECTED_PAUSE_MILLIS));
  }

  private static int countClosed(List<SocketChannel> sockets) throws IOException {
    int closed = 0;
    for (SocketChannel socket : sockets) {
      closed += socket.read(ByteBuffer.allocate(1)) < 0 ? 1 : 0;
    }
    return closed;
  }

  private static PeerFrame call(PeerConnection connection, byte[] body) throws IOException {
    new PeerFrame(PeerFrame.Kind.APPEND, 1, body).writeTo(connection.out());
    return PeerFrame.read(connection.in(), MAX_BODY);
  }

  private PeerConnection secure(Path credential) throws IOException {
    TransportSecurity security = closeLater(TestCredentials.client(credential));
    SocketChannel socket = connect();
    return PeerConnection.of(socket, security.connect(socket, _ -> {}));
  }

  private SocketChannel connect() throws IOException {
    return closeLater(SocketChannel.open(listener.getLocalAddress()));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    toClose.add(resource);
    return resource;
  }
}
