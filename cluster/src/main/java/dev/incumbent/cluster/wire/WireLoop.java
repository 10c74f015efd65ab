package dev.incumbent.cluster.wire;

import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * The selector thread that reads all connections of a node's front port, or of a client.
 *
 * <p>Threads: any thread may call {@link #execute} and {@link #close}. Everything else runs on the
 * loop.
 *
 * <p>Errors: any exception while a connection is served, even a lack of memory, closes only that
 * connection.
 */
final class WireLoop implements Closeable {
  private static final System.Logger LOG = System.getLogger(WireLoop.class.getName());
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int TICKS_PER_TIMEOUT = 4;
  private static final int LEAVING_MILLIS = 5;

  /** Receives a connection's events. */
  interface Watched {
    /** The channel is ready to read, write or accept. */
    void ready() throws IOException;

    /**
     * Called periodically, to check timeouts.
     *
     * @param nanos the time just before the last select. Everything that arrived earlier has been
     *     read, even if this process has paused since
     */
    void tick(long nanos);

    /**
     * The connection failed, or the loop was closed, in which case {@code byOtherSide} is false.
     */
    void lost(boolean byOtherSide, String why);
  }

  private final Selector selector;
  private final Keepalive keepalive;
  private final long periodMillis;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean closed;
  private volatile boolean ended;
  private volatile OptionalLong leavesNanos = OptionalLong.empty();

  WireLoop(String name, Keepalive keepalive) {
    this.keepalive = keepalive;
    this.periodMillis = Math.max(1, keepalive.timeout().toMillis() / TICKS_PER_TIMEOUT);
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector for connections", e);
    }
    this.thread = Daemon.thread(name, Daemon.lasting(this::run));
  }

  WireLoop start() {
    ThreadStarts.soon(thread::start);
    return this;
  }

  Keepalive keepalive() {
    return keepalive;
  }

  /** Returns the shared read buffer, whose content is valid until the next connection is read. */
  ByteBuffer buffer() {
    return buffer.clear();
  }

  /** Runs a task on the loop, in submission order. It is dropped if the loop has ended. */
  void execute(Runnable task) {
    tasks.add(task);
    wakeUp();
  }

  /**
   * Returns whether new tasks are dropped. A caller with a resource to release checks this after
   * {@link #execute}: if it is false, the task will run.
   */
  boolean hasEnded() {
    return ended;
  }

  /** Wakes the selector, so that it sees a key's changed interest set. */
  void wakeUp() {
    if (Thread.currentThread() != thread) {
      selector.wakeup();
    }
  }

  SelectionKey watch(SelectableChannel channel, int operations, Watched watched)
      throws IOException {
    channel.configureBlocking(false);
    return channel.register(selector, operations, watched);
  }

  private void run() {
    long lastTick = System.nanoTime();
    while (!closed && !isLeft()) {
      long now = System.nanoTime();
      try {
        selector.select(
            WireLoop::dispatchReady, leavesNanos.isPresent() ? LEAVING_MILLIS : periodMillis);
      } catch (IOException e) {
        LOG.log(Level.ERROR, "the selector failed; connections can no longer be served", e);
        closed = true;
      }
      if (now - lastTick >= TimeUnit.MILLISECONDS.toNanos(periodMillis)) {
        lastTick = now;
        all().forEach(watched -> watched.tick(now));
      }
      runTasks();
    }
    end();
  }

  /**
   * Returns whether a graceful shutdown is complete: all connections have ended, or the time is up.
   */
  private boolean isLeft() {
    return leavesNanos.isPresent()
        && (selector.keys().isEmpty() || System.nanoTime() - leavesNanos.getAsLong() >= 0);
  }

  private static void dispatchReady(SelectionKey key) {
    Watched watched = (Watched) key.attachment();
    try {
      WriteBatch batch = WriteBatch.begin();
      try {
        watched.ready();
      } finally {
        batch.end();
      }
    } catch (IOException e) {
      watched.lost(true, String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      Daemon.report(LOG, "closed a connection because of an internal error", e);
      watched.lost(false, e.toString());
    }
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        Daemon.report(LOG, "a connection's task failed", e);
      }
    }
  }

  private List<Watched> all() {
    return selector.keys().stream().map(key -> (Watched) key.attachment()).toList();
  }

  private void end() {
    if (!selector.isOpen()) {
      return;
    }
    ended = true;
    runTasks(); // Registers new connections, so that they are closed with the others.
    all().forEach(watched -> watched.lost(false, "the connection was closed locally"));
    runTasks();
    try {
      selector.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot close the selector", e);
    }
  }

  /** Stops the loop once every connection has ended, or after the given time. */
  void leave(long boundNanos) {
    leavesNanos = OptionalLong.of(System.nanoTime() + boundNanos);
    selector.wakeup();
  }

  /** Closes every connection immediately. Idempotent. */
  @Override
  public void close() {
    closed = true;
    selector.wakeup();
  }

  /** Waits for the loop's thread to end, unless called on that thread. */
  void awaitClosed(long boundMillis) {
    if (Thread.currentThread() != thread) {
      try {
        thread.join(boundMillis);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
