package dev.incumbent.kit.store;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** A real server of a test's own, on a port of loopback, that can be stopped and started. */
public interface StoreServer {
  int port();

  /**
   * The URI of its coordinator with {@code 127.0.0.1:port}, its own or that of a proxy before it.
   */
  String url(int port);

  /** Stops it, and keeps what it has stored. */
  void stop() throws Exception;

  /** Starts it again, on the same port. */
  void start() throws Exception;

  default String url() {
    return url(port());
  }

  default void restart() throws Exception {
    stop();
    start();
  }

  /**
   * A port of loopback on which nobody listened just before, below those that systems give to
   * outgoing connections: one of these could take the port of a server that is being started again.
   */
  static int freePort() throws IOException {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(12_000, 32_000);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException e) {
        // Somebody listens there: another one, then.
      }
    }
  }
}
