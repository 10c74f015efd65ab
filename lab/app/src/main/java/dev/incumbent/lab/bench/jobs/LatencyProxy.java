package dev.incumbent.lab.bench.jobs;

import dev.incumbent.threads.internal.Daemon;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards loopback connections, and adds latency as a distant network does: pipelined data is
 * delayed once. A connection closes when either end closes it.
 */
final class LatencyProxy implements AutoCloseable {
  private static final int BACKLOG = 256;

  private final ServerSocket listener;
  private final LongAdder roundTrips = new LongAdder();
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

  /** Adds this much to each round trip from now on. */
  void delay(Duration roundTrip) {
    oneWayNanos = roundTrip.toNanos() / 2;
  }

  /** The number of times that a client has sent data after a response from the server. */
  long roundTrips() {
    return roundTrips.sum();
  }

  private void accept(int serverPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        AtomicInteger answered = new AtomicInteger(1);
        Runnable sent = () -> roundTrips.add(answered.getAndSet(0));
        Daemon.thread("latency-read", () -> forward(client, server, sent)).start();
        Daemon.thread("latency-read", () -> forward(server, client, () -> answered.set(1))).start();
      }
    } catch (IOException _) {
      close();
    }
  }

  private void forward(Socket from, Socket to, Runnable onData) {
    ExecutorService writer =
        Executors.newSingleThreadExecutor(task -> Daemon.thread("latency-write", task));
    byte[] buffer = new byte[1 << 16];
    try {
      to.setTcpNoDelay(true);
      for (int n = from.getInputStream().read(buffer);
          n >= 0;
          n = from.getInputStream().read(buffer)) {
        onData.run();
        byte[] data = Arrays.copyOf(buffer, n);
        runAfterDelay(writer, () -> to.getOutputStream().write(data));
      }
    } catch (IOException _) {
      // A reset ends the connection as a close does.
    }
    runAfterDelay(writer, to);
    writer.shutdown();
  }

  /** Keeps the order, also if the delay has just been lowered. */
  private void runAfterDelay(ExecutorService writer, Closeable action) {
    long dueNanos = System.nanoTime() + oneWayNanos;
    var _ =
        writer.submit(() -> {
          while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
          }
          action.close();
          return action;
        });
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
