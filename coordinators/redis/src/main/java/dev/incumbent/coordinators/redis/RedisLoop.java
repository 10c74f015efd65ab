package dev.incumbent.coordinators.redis;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** A daemon thread that uses one connection, and reconnects one second after losing it. */
final class RedisLoop implements AutoCloseable {
  private static final long RETRY_MILLIS = 1_000;

  /** Opens a connection, and uses it until it fails. */
  interface Attempt {
    void run(RedisLoop loop) throws InterruptedException;
  }

  private final Thread thread;
  private Optional<RedisLink> link = Optional.empty();
  private volatile boolean closed;

  private RedisLoop(String name, Attempt attempt) {
    thread = Daemon.thread(name, Daemon.lasting(() -> repeat(attempt)));
  }

  static RedisLoop start(String name, Attempt attempt) {
    RedisLoop loop = new RedisLoop(name, attempt);
    loop.thread.start();
    return loop;
  }

  private void repeat(Attempt attempt) {
    try {
      while (!closed) {
        try {
          attempt.run(this);
        } catch (RuntimeException e) {
          System.getLogger(RedisLoop.class.getPackageName())
              .log(Level.DEBUG, thread.getName() + " lost its connection", e);
        }
        Thread.sleep(RETRY_MILLIS);
      }
    } catch (InterruptedException _) {
      // Interrupted by close().
    }
  }

  /** Registers the connection that {@link #close} closes. */
  synchronized RedisLink own(RedisLink opened) {
    link = Optional.of(opened);
    if (closed) {
      opened.close();
    }
    return opened;
  }

  @Override
  public synchronized void close() {
    closed = true;
    link.ifPresent(RedisLink::close);
    thread.interrupt();
  }
}
