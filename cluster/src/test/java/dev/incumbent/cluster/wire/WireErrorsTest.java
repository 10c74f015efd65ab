package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an {@link Error} costs that befalls the one thread of many connections: its own one. */
@Tag("cluster")
@Timeout(60)
class WireErrorsTest {
  private static final Keepalive PATIENT =
      new Keepalive(Duration.ofSeconds(20), Duration.ofSeconds(20));
  private static final byte[] HARMFUL = {1};
  private static final byte[] HARMLESS = {2};

  /** Echoes, and has no memory for what is harmful. */
  private static final class Echo implements StreamListener {
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    @Override
    public void opened(WireStream stream) {}

    @Override
    public void received(WireStream stream, byte[] message) {
      if (message[0] == HARMFUL[0]) {
        throw new OutOfMemoryError("made up");
      }
      told.add("received");
      stream.send(message);
    }

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {
      told.add(byOtherSide ? "closed by the other side" : "closed by us");
    }

    private String next() throws InterruptedException {
      return String.valueOf(told.poll(20, TimeUnit.SECONDS));
    }
  }

  private final Echo server = new Echo();
  private final Echo client = new Echo();
  private final WireClient wire = new WireClient("test-wire", WireLimits.CLIENT, PATIENT);
  private WireServer listener;

  @BeforeEach
  void listen() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener = WireServer.start(any, _ -> server, PATIENT);
  }

  @AfterEach
  void close() {
    wire.close();
    listener.close();
  }

  private WireStream open() {
    return wire.open(WireService.SESSION, "127.0.0.1", listener.port(), client);
  }

  @Test
  void aServerServesOthersOn() throws InterruptedException {
    WireStream before = open();
    open().send(HARMFUL);
    assertThat(server.next()).isEqualTo("closed by us");
    assertThat(client.next()).isEqualTo("closed by the other side");

    before.send(HARMLESS);
    assertThat(server.next()).isEqualTo("received");
    open().send(HARMLESS);
    assertThat(server.next()).isEqualTo("received");
  }

  @Test
  void aClientConnectsAgain() throws InterruptedException {
    Echo harmful = new Echo();
    try (WireServer other =
        WireServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            _ -> new Greeter(),
            PATIENT)) {
      var _ = wire.open(WireService.SESSION, "127.0.0.1", other.port(), harmful);
      assertThat(harmful.next()).isEqualTo("closed by us");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    open().send(HARMLESS);
    assertThat(client.next()).isEqualTo("received");
  }

  /** Says something harmful first. */
  private static final class Greeter implements StreamListener {
    @Override
    public void opened(WireStream stream) {
      stream.send(HARMFUL);
    }

    @Override
    public void received(WireStream stream, byte[] message) {}

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {}
  }

  /** Nobody is left who could close a connection that is made later. */
  @Test
  void leavesNoConnectionBehindWhenItIsClosedWhileItConnects() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < 50; i++) {
        try (WireClient closed = new WireClient("test-closed", WireLimits.CLIENT, PATIENT)) {
          var _ = closed.open(WireService.SESSION, "127.0.0.1", server.getLocalPort(), new Echo());
        }
      }
      server.setSoTimeout(1_000);
      for (int i = 0; i < 50; i++) {
        try (Socket made = server.accept()) {
          made.setSoTimeout(5_000);
          made.getInputStream().readAllBytes(); // Times out if the other side is never closed.
        } catch (SocketTimeoutException e) {
          assertThat(e).hasMessageContaining("Accept");
          return;
        } catch (SocketException _) {
          // It was reset, and so closed.
        }
      }
    }
  }

  /** As a host that is off. */
  @Test
  void reachesANodeWhileAnotherDoesNotAnswer() throws Exception {
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < 12; i++) {
        var _ = wire.open(WireService.SESSION, "127.0.0.1", mute.getLocalPort(), new Echo());
      }
      open().send(HARMLESS);
      assertThat(client.told.poll(5, TimeUnit.SECONDS)).isEqualTo("received");
    }
  }
}
