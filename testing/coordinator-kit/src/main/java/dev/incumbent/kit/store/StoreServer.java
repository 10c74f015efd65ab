package dev.incumbent.kit.store;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** A real server for a test, listening on a loopback port, that can be stopped and started. */
public interface StoreServer {
  int port();

  /**
   * Returns the coordinator URI for {@code 127.0.0.1:port}, which is the server or a proxy to it.
   */
  String url(int port);

  /** Stops the server and keeps its data. */
  void stop() throws Exception;

  /** Starts the server again on the same port. */
  void start() throws Exception;

  default String url() {
    return url(port());
  }

  default void restart() throws Exception {
    stop();
    start();
  }

  /**
   * Returns a loopback port that is currently free. It is below the ephemeral range, so that an
   * outgoing connection cannot take it while a server restarts.
   */
  static int freePort() throws IOException {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(12_000, 32_000);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException _) {
        // The port is in use; try another.
      }
    }
  }
}
