package dev.incumbent.coordinators.consul;

import dev.incumbent.coordinators.consul.ConsulAgent.Reply;
import dev.incumbent.election.ElectionName;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Watches for changes with one blocking query on the prefix of all elections. The response does not
 * identify the changed election, so all are reported and their followers read them.
 *
 * <p>As Consul's documentation requires, the index is reset if it decreases and is never below 1,
 * and queries are rate-limited: the more elections are read after each, the longer the pause.
 * Changes during a pause are reported by the next response or found by polling.
 *
 * <p>Threads: a dedicated daemon thread calls the consumer.
 */
final class ConsulListener {
  private static final Logger LOG = System.getLogger(ConsulListener.class.getName());

  /** The blocking query's wait time. Consul adds up to 1/16 as jitter. */
  private static final Duration WAIT = Duration.ofSeconds(30);

  private static final Duration PATIENCE = WAIT.multipliedBy(17).dividedBy(16).plusSeconds(5);
  private static final long RETRY_MILLIS = 500;
  private static final long LONGEST_RETRY_MILLIS = 8_000;

  private final ConsulAgent agent;
  private final ElectionKeys keys;
  private final IntSupplier followed;
  private final Consumer<ElectionName> changed;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Pace pace = new Pace(System.nanoTime());
  private final Thread thread;

  /** The wait after the next failure. Only used by the thread. */
  private long retryMillis = RETRY_MILLIS;

  private ConsulListener(
      ConsulAgent agent, ElectionKeys keys, IntSupplier followed, Consumer<ElectionName> changed) {
    this.agent = agent;
    this.keys = keys;
    this.followed = followed;
    this.changed = changed;
    this.thread = Daemon.thread("incumbent-listener-" + agent.label(), Daemon.lasting(this::run));
  }

  /**
   * Starts listening.
   *
   * @param followed how many elections are read after each change
   */
  static ConsulListener start(
      ConsulAgent agent, ElectionKeys keys, IntSupplier followed, Consumer<ElectionName> changed) {
    ConsulListener listener = new ConsulListener(agent, keys, followed, changed);
    listener.thread.start();
    return listener;
  }

  void close() {
    closed.countDown();
    thread.interrupt();
  }

  private void run() {
    try {
      do {
        try {
          listen();
        } catch (IOException | IllegalArgumentException e) {
          // The store's other calls report that Consul is unreachable.
          LOG.log(Level.DEBUG, "the watch failed; polling until it is restarted", e);
        }
      } while (!closed.await(takeRetryMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private long takeRetryMillis() {
    long millis = retryMillis;
    retryMillis = Math.min(2 * millis, LONGEST_RETRY_MILLIS);
    return millis;
  }

  /** Repeats the blocking query until it fails or the listener is closed. */
  private void listen() throws IOException, InterruptedException {
    long index = 0;
    List<ElectionName> before = List.of();
    while (!closed.await(paceMillis(), TimeUnit.MILLISECONDS)) {
      // Any server may respond: the reads that follow go to the leader.
      String settings = "keys&stale&wait=" + WAIT.toSeconds() + "s&index=" + index;
      Reply reply = agent.get(keys.folder(), settings, PATIENCE);
      if (!reply.isFound() && !reply.isMissing()) {
        retryMillis = Math.max(retryMillis, reply.retryAfter().map(Duration::toMillis).orElse(0L));
        throw new IOException(agent.explain(reply));
      }
      retryMillis = RETRY_MILLIS;
      List<ElectionName> now = keys.elections(reply);
      if (reply.index() != index) {
        TreeSet<ElectionName> told = new TreeSet<>(before);
        told.addAll(now);
        told.forEach(changed);
      }
      before = now;
      index = next(index, reply.index());
    }
  }

  private long paceMillis() {
    return pace.takeMillis(System.nanoTime(), followed.getAsInt());
  }

  /** Returns the index for the next blocking query, given the last request's and response's. */
  static long next(long asked, long answered) {
    return answered < asked ? 0 : Math.max(1, answered);
  }

  /**
   * A rate limit: queries start immediately until {@value #BURST} reads have followed them, and are
   * then paced to {@value #A_SECOND} reads per second.
   */
  static final class Pace {
    static final int BURST = 50;
    static final int A_SECOND = 20;

    /** The minimum cost of a query, in reads, even if no read follows it. */
    private static final int LEAST = 5;

    private static final long EACH_NANOS = TimeUnit.SECONDS.toNanos(1) / A_SECOND;

    /** The time at which the rate limit's budget will be full again. */
    private long evenNanos;

    Pace(long nowNanos) {
      evenNanos = nowNanos;
    }

    /** Charges for a query followed by {@code reads} reads, and returns the delay before it. */
    long takeMillis(long nowNanos, int reads) {
      long owedNanos = Math.max(evenNanos - nowNanos, 0) + Math.max(reads, LEAST) * EACH_NANOS;
      evenNanos = nowNanos + owedNanos;
      return Math.max(0, TimeUnit.NANOSECONDS.toMillis(owedNanos - BURST * EACH_NANOS));
    }
  }
}
