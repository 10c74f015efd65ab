package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.threads.internal.Daemon;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test is the peer: it accepts connections and answers nothing. */
@Tag("cluster")
@Timeout(60)
class PeerLinesTest {
  private static final int MAX_BODY = 1_000;

  @Test
  void givesUpBothConnectionsWhenTheQuickOneIsNotAnswered() throws Exception {
    try (ServerSocketChannel socket = ServerSocketChannel.open()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      InetSocketAddress address = (InetSocketAddress) socket.getLocalAddress();
      PeerLine.Endpoint way =
          new PeerLine.Endpoint(
              address.getHostString(), address.getPort(), 5_000, MAX_BODY, TransportSecurity.NONE);
      ScheduledExecutorService timer = Daemon.timer(task -> Daemon.thread("test-timer", task));
      try (PeerLines peer = new PeerLines(way, PeerLineTest.PAIR, Thread::new, timer)) {
        CompletableFuture<byte[]> entries =
            peer.callInBulk(PeerFrame.Kind.APPEND, new byte[1], 30_000);
        try (SocketChannel bulk = socket.accept()) {
          PeerLineTest.greet(bulk);
          CompletableFuture<byte[]> heartbeat =
              peer.callQuickly(PeerFrame.Kind.APPEND, new byte[1], 50);

          assertThatThrownBy(() -> heartbeat.get(20, TimeUnit.SECONDS))
              .hasMessageContaining("TimeoutException");
          assertThatThrownBy(() -> entries.get(20, TimeUnit.SECONDS))
              .hasMessageContaining("IOException");
        }
      }
    }
  }
}
