package dev.incumbent.lab.bench.jobs;

import dev.incumbent.client.Daemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards loopback connections, and adds latency as a distant network does: pipelined data is
 * delayed once. A connection ends with either of its ends.
 */
final class LatencyProxy implements AutoCloseable {
  private static final int BACKLOG = 256;

  private final ServerSocket listener;
  private volatile long oneWayNanos;

  LatencyProxy(int serverPort) {
    try {
      listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Daemon.thread("latency-accept", () -> accept(serverPort)).start();
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Adds this much to each round trip from now on. Call it once: less could reorder data. */
  void delay(Duration roundTrip) {
    oneWayNanos = roundTrip.toNanos() / 2;
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        Daemon.thread("latency-read", () -> forward(client, server)).start();
        Daemon.thread("latency-read", () -> forward(server, client)).start();
      }
    } catch (IOException e) {
      close();
    }
  }

  private void forward(Socket from, Socket to) {
    ScheduledExecutorService writer = Daemon.timer(task -> Daemon.thread("latency-write", task));
    byte[] buffer = new byte[1 << 16];
    try {
      to.setTcpNoDelay(true);
      for (int n = from.getInputStream().read(buffer);
          n >= 0;
          n = from.getInputStream().read(buffer)) {
        byte[] data = Arrays.copyOf(buffer, n);
        var unused =
            writer.schedule(
                () -> {
                  to.getOutputStream().write(data);
                  return data;
                },
                oneWayNanos,
                TimeUnit.NANOSECONDS);
      }
    } catch (IOException e) {
      // A reset ends the connection as a close does.
    }
    var unused =
        writer.schedule(
            () -> {
              writer.shutdown();
              to.close();
              return to;
            },
            oneWayNanos,
            TimeUnit.NANOSECONDS);
  }

  /** Accepts no more connections. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
