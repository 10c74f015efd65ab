package dev.incumbent.lab.harness;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;

/**
 * A {@code socketFactory} for the PostgreSQL driver that counts this process's round trips, and can
 * delay them. A round trip starts with the first write after a read. Unlike a proxy, this needs no
 * thread, and costs nothing without a delay.
 */
public final class CountingSockets extends SocketFactory {
  private static final LongAdder REQUESTS = new LongAdder();
  private static volatile long latencyNanos;
  private static volatile long stallEndNanos = System.nanoTime();

  /** Adds this much to each round trip from now on. */
  static void delay(long nanos) {
    latencyNanos = nanos;
  }

  /** Withholds all replies until then. Sockets still time out, and can be closed. */
  static void stallUntil(long nanos) {
    stallEndNanos = nanos;
  }

  private static void awaitStallEnd(Socket socket) throws IOException {
    long startNanos = System.nanoTime();
    while (stallEndNanos - System.nanoTime() > 0) {
      long timeoutNanos = socket.getSoTimeout() * 1_000_000L; // Throws if the socket is closed.
      if (timeoutNanos > 0 && System.nanoTime() - startNanos > timeoutNanos) {
        throw new SocketTimeoutException("Read timed out");
      }
      LockSupport.parkNanos(10_000_000);
    }
  }

  private static void startRoundTrip() {
    REQUESTS.increment();
    long dueNanos = System.nanoTime() + latencyNanos;
    while (dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
  }

  /** The round trips so far. */
  public static long requests() {
    return REQUESTS.sum();
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      private volatile boolean answered = true;

      @Override
      public InputStream getInputStream() throws IOException {
        Socket socket = this;
        return new FilterInputStream(super.getInputStream()) {
          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            answered = true;
            awaitStallEnd(socket);
            return in.read(bytes, offset, length);
          }
        };
      }

      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            if (answered) {
              answered = false;
              startRoundTrip();
            }
            out.write(bytes, offset, length);
          }
        };
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw connectsItself();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw connectsItself();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw connectsItself();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw connectsItself();
  }

  private static UnsupportedOperationException connectsItself() {
    return new UnsupportedOperationException("the driver connects its sockets itself");
  }
}
