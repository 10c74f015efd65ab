package dev.incumbent.shards;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.internal.AsyncCloseable;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The one thread on which a member decides. Each task is followed by a step; tasks that are due
 * together share one. No user code runs on it, and it waits for nothing.
 *
 * <p>Threads: safe for use by any thread.
 */
final class ShardLoop {
  static final Logger LOG = System.getLogger(Shards.class.getName());

  /** Closing a candidacy blocks until its work has returned. */
  private static final int MAX_CLOSING = 128;

  private static final int REST_FACTOR = 19;

  private final ScheduledExecutorService timer;
  private final ThreadPoolExecutor closers;
  private final AtomicBoolean stepIsDue = new AtomicBoolean();
  private volatile Runnable step = () -> {};
  private long nextStepNanos = System.nanoTime();

  /** The fault that was logged last, which every step would meet again. */
  private String lastFault = "";

  ShardLoop(String group) {
    timer = Daemon.readyTimer(work -> Daemon.thread("incumbent-shards-" + group, work));
    closers =
        Daemon.pool(
            MAX_CLOSING,
            Duration.ofSeconds(1),
            new LinkedBlockingQueue<>(),
            work -> Daemon.thread("incumbent-shards-close", work));
  }

  void onStep(Runnable value) {
    step = value;
  }

  private void wake() {
    if (stepIsDue.compareAndSet(false, true)) {
      timer.execute(this::scheduleStep);
    }
  }

  private void scheduleStep() {
    var _ = timer.schedule(this::step, nextStepNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /** A step visits every shard, and thousands of events arrive together: it rests in between. */
  private void step() {
    stepIsDue.set(false);
    long startNanos = System.nanoTime();
    runLogged(step);
    long endNanos = System.nanoTime();
    nextStepNanos =
        endNanos + Math.min(REST_FACTOR * (endNanos - startNanos), ShardPace.PAUSE_NANOS);
  }

  void later(long nanos, Runnable task) {
    Runnable thenStep =
        () -> {
          runLogged(task);
          wake();
        };
    var _ = timer.schedule(thenStep, nanos, TimeUnit.NANOSECONDS);
  }

  /** The work is stopped now, even if hung work occupies every closer. */
  CompletionStage<Void> close(Candidacy candidacy) {
    if (candidacy instanceof AsyncCloseable closeable) {
      closeable.closeAsync();
    }
    return CompletableFuture.runAsync(candidacy::close, closers);
  }

  /** Later tasks are dropped. Candidacies that are closing still do. */
  void stop() {
    timer.shutdownNow();
  }

  private void runLogged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      if (!e.toString().equals(lastFault)) {
        lastFault = e.toString();
        Daemon.report(LOG, "Shards could not be assigned. This member keeps trying.", e);
      }
    }
  }
}
