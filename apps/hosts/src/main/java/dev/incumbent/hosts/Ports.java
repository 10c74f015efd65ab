package dev.incumbent.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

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
    return free(1).getFirst();
  }

  /** Returns distinct ports that are free now, and that no other call returns for a long time. */
  public static List<Integer> free(int count) {
    return IntStream.range(0, count).mapToObj(_ -> nextFreePort()).toList();
  }

  /**
   * The probe does not listen. A child process that another thread is starting inherits it for a
   * moment, and a listening socket would keep the caller from binding the port.
   */
  private static int nextFreePort() {
    while (true) {
      int port = NEXT.getAndUpdate(last -> last < MAX ? last + 1 : MIN);
      try (Socket probe = new Socket()) {
        probe.setReuseAddress(true);
        probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        if (PortClaims.claim(port)) {
          return port;
        }
      } catch (BindException _) {
        // The port is in use. Try the next one.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
