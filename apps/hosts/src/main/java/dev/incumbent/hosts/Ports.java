package dev.incumbent.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds loopback ports for processes that are about to start. They are below the ephemeral range,
 * so an outgoing connection cannot take the port of a restarting process.
 */
public final class Ports {
  private static final int MIN = 12_000;
  private static final int MAX = 31_999;
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(MIN, MAX));

  private Ports() {}

  /** Returns one port, as {@link #free(int)} does. */
  public static int free() {
    return free(1).get(0);
  }

  /** Returns distinct ports that are free now, and that no other call returns for a long time. */
  public static List<Integer> free(int count) {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        sockets.add(bindNextFreePort());
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      sockets.forEach(Ports::close);
    }
  }

  private static ServerSocket bindNextFreePort() throws IOException {
    while (true) {
      int port = NEXT.getAndUpdate(last -> last < MAX ? last + 1 : MIN);
      try {
        ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        if (PortClaims.claim(port)) {
          return free;
        }
        free.close();
      } catch (BindException e) {
        // The port is in use. Try the next one.
      }
    }
  }

  private static void close(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
