package dev.incumbent.cluster.tls;

import dev.incumbent.threads.internal.Daemon;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.ApiStatus;

/**
 * Bounds the connections of one port that have not authenticated yet: in number, in time and in
 * processor use.
 *
 * <p>Source addresses take turns on a few threads. When the gate is full, the address with the most
 * connections loses one, so a flood from one address does not keep the others out.
 *
 * <p>Thread-safe.
 */
@ApiStatus.Internal
public final class HandshakeGate implements AutoCloseable {
  /** How long a connection may take to authenticate. */
  public static final Duration TIME_LIMIT = Duration.ofSeconds(5);

  /**
   * The grace period after a handshake step. Without it, a burst of clients would evict each other
   * forever.
   */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int MAX_THREADS = 4;

  private final int capacity;
  private final ThreadPoolExecutor workers;
  private final ScheduledExecutorService timer;

  /** The addresses in round-robin order, each with its connections, oldest first. */
  private final Map<InetAddress, List<Ticket>> bySource = new LinkedHashMap<>();

  private int size;

  /** Creates a gate. It has threads only during handshakes, for at most half of the processors. */
  public HandshakeGate(String name, int capacity) {
    this(name, capacity, Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors() / 2));
  }

  HandshakeGate(String name, int capacity, int threads) {
    this.capacity = capacity;
    this.timer = Daemon.timer(task -> Daemon.thread(name + "-handshake-timer", task));
    this.workers =
        Daemon.pool(
            Math.max(1, threads),
            TIME_LIMIT,
            new ArrayBlockingQueue<>(capacity),
            task -> Daemon.thread(name + "-handshake", task));
    // A full queue already holds a turn for every ticket.
    workers.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  /**
   * Admits a connection, unless the gate is full.
   *
   * @param close closes the connection when it is evicted or times out; must not block
   */
  public synchronized Optional<Ticket> admit(InetAddress source, Runnable close) {
    if (size >= capacity) {
      victim(source).ifPresent(Ticket::evict);
    }
    if (size >= capacity || workers.isShutdown()) {
      return Optional.empty();
    }
    Ticket ticket = new Ticket(source, close);
    ticket.deadline =
        Optional.of(timer.schedule(ticket::evict, TIME_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
    bySource.computeIfAbsent(source, _ -> new ArrayList<>()).add(ticket);
    size++;
    return Optional.of(ticket);
  }

  private Optional<Ticket> victim(InetAddress newcomer) {
    List<Ticket> own = bySource.getOrDefault(newcomer, List.of());
    List<Ticket> most =
        bySource.values().stream().max(Comparator.comparingInt(List::size)).orElseThrow();
    long now = System.nanoTime();
    return most.stream()
        .filter(ticket -> ticket.isIdle(now))
        .findFirst()
        .or(() -> most.size() > own.size() + 1 ? Optional.of(most.getLast()) : Optional.empty());
  }

  private synchronized Optional<Step> nextStep() {
    for (List<Ticket> tickets : bySource.values()) {
      for (Ticket ticket : tickets) {
        Optional<Step> step = ticket.queued;
        if (step.isPresent()) {
          ticket.queued = Optional.empty();
          bySource.remove(ticket.source);
          bySource.put(ticket.source, tickets);
          return step;
        }
      }
    }
    return Optional.empty();
  }

  /** Closes the connections that have not authenticated. */
  @Override
  public synchronized void close() {
    workers.shutdown();
    timer.shutdownNow();
    bySource.values().stream().flatMap(List::stream).toList().forEach(Ticket::evict);
  }

  private record Step(Ticket ticket, Runnable work, CompletableFuture<Void> done) {
    void run() {
      try {
        work.run();
        ticket.worked();
        done.complete(null);
      } catch (RuntimeException | Error e) {
        done.completeExceptionally(e);
      }
    }
  }

  /** A connection's place in the gate. */
  public final class Ticket {
    private final InetAddress source;
    private final Runnable close;
    private Optional<Future<?>> deadline = Optional.empty();
    private Optional<Step> queued = Optional.empty();
    private long idleFromNanos = System.nanoTime();
    private boolean busy;
    private boolean released;

    private Ticket(InetAddress source, Runnable close) {
      this.source = source;
      this.close = close;
    }

    /** Runs one step at a time when it is this source's turn. Cancelled if the ticket is gone. */
    public CompletableFuture<Void> submit(Runnable work) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      synchronized (HandshakeGate.this) {
        if (released) {
          done.cancel(false);
          return done;
        }
        busy = true;
        queued = Optional.of(new Step(this, work, done));
      }
      workers.execute(() -> nextStep().ifPresent(Step::run));
      return done;
    }

    private void worked() {
      synchronized (HandshakeGate.this) {
        busy = false;
        idleFromNanos = System.nanoTime() + PATIENCE_NANOS;
      }
    }

    private boolean isIdle(long nanos) {
      return !busy && nanos - idleFromNanos >= 0;
    }

    /**
     * The connection has authenticated, or is closed.
     *
     * @return false if it was evicted or released before
     */
    public boolean release() {
      synchronized (HandshakeGate.this) {
        if (released) {
          return false;
        }
        released = true;
        size--;
        bySource.computeIfPresent(
            source, (_, tickets) -> tickets.remove(this) && tickets.isEmpty() ? null : tickets);
        deadline.ifPresent(it -> it.cancel(false));
        queued.ifPresent(step -> step.done().cancel(false));
        return true;
      }
    }

    private void evict() {
      if (release()) {
        close.run();
      }
    }
  }
}
