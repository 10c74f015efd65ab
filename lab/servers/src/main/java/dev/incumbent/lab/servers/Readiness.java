package dev.incumbent.lab.servers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits until a server that was just started is ready. */
public final class Readiness {
  /** A check for whether the server is ready. */
  @FunctionalInterface
  public interface Probe<E extends Exception> {
    boolean isReady() throws E;
  }

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private Readiness() {}

  /** Polls every 50 ms. Returns false if the server exits or the timeout passes first. */
  public static <E extends Exception> boolean await(
      BooleanSupplier isAlive, Probe<E> probe, Duration timeout) throws E, InterruptedException {
    return await(isAlive, probe, timeout, POLL_INTERVAL);
  }

  /** Polls at the given interval, for callers that measure the time that a start takes. */
  public static <E extends Exception> boolean await(
      BooleanSupplier isAlive, Probe<E> probe, Duration timeout, Duration interval)
      throws E, InterruptedException {
    long startNanos = System.nanoTime();
    while (!probe.isReady()) {
      if (!isAlive.getAsBoolean() || System.nanoTime() - startNanos > timeout.toNanos()) {
        return false;
      }
      Thread.sleep(interval.toMillis());
    }
    return true;
  }

  /** Whether a JDBC connection to the URL succeeds. */
  public static boolean acceptsJdbc(String url) {
    try {
      DriverManager.getConnection(url).close();
      return true;
    } catch (SQLException _) {
      return false;
    }
  }

  /** Whether a TCP connection to the loopback port succeeds. */
  public static boolean acceptsTcp(int port) {
    try {
      new Socket(InetAddress.getLoopbackAddress(), port).close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
