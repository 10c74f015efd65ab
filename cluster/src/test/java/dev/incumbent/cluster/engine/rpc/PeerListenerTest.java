package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(60)
class PeerListenerTest {

  /** A connection is ended, and not left to wait, if it was taken at all. */
  @Test
  void takesTheNextConnectionAfterOneThatItHadNoMemoryFor() throws IOException {
    AtomicInteger taken = new AtomicInteger();
    ServerSocketChannel socket =
        PeerTransport.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    PeerListener listener =
        new PeerListener(
            socket,
            task -> Daemon.thread("test-peers", task),
            _ -> {
              taken.incrementAndGet();
              throw new OutOfMemoryError("made up");
            });
    listener.start();
    try {
      for (int i = 0; i < 3; i++) {
        try (SocketChannel peer = SocketChannel.open(socket.getLocalAddress())) {
          assertThat(peer.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
      }
      assertThat(taken).hasValue(3);
    } finally {
      listener.close();
    }
  }
}
