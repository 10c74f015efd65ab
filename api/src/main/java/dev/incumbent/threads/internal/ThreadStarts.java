package dev.incumbent.threads.internal;

import java.lang.System.Logger;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Repeats the starts of threads that failed because the process had reached its limit of threads or
 * memory. No thread can be started for that, so the event loops of clients and nodes do it.
 *
 * <p>A start waits here only once, and belongs to a pool or to an object that waits for its thread,
 * which bounds their number. Thread-safe.
 */
public final class ThreadStarts {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A loop also renews leases, so it starts only this many threads at a time. */
  private static final int MAX_STARTS = 16;

  private static final Set<Thread> LOOPS = ConcurrentHashMap.newKeySet();

  /** Oldest first. Its lock also guards {@link #dueNanos}. */
  private static final Set<Runnable> FAILED = new LinkedHashSet<>();

  private static long dueNanos;
  private static volatile boolean isShort;

  private ThreadStarts() {}

  /** Runs an action that starts a thread, and returns false if there is none to be had. */
  public static boolean tries(Runnable start) {
    try {
      start.run();
      return true;
    } catch (OutOfMemoryError _) {
      return false;
    }
  }

  /**
   * Runs an action that starts a thread, now or as soon as that is possible. Never blocks.
   *
   * @throws OutOfMemoryError if it fails, and the process has no client or node that can repeat it
   */
  public static void soon(Runnable start) {
    try {
      start.run();
    } catch (OutOfMemoryError e) {
      if (LOOPS.isEmpty()) {
        throw e;
      }
      if (add(start)) {
        LOOPS.forEach(LockSupport::unpark);
        Daemon.report(LOG, "Cannot start a thread. Work waits until one can be started", e);
      }
    }
  }

  /** Returns whether a shortage begins. */
  private static boolean add(Runnable start) {
    synchronized (FAILED) {
      boolean begins = !isShort;
      if (begins) {
        dueNanos = System.nanoTime() + RETRY_NANOS;
      }
      FAILED.add(start);
      isShort = true;
      return begins;
    }
  }

  /** Wraps an event loop that sleeps only in {@link #park}. */
  public static Runnable retrying(Runnable loop) {
    return () -> {
      LOOPS.add(Thread.currentThread());
      try {
        loop.run();
      } finally {
        LOOPS.remove(Thread.currentThread());
      }
    };
  }

  /** Like {@link LockSupport#parkNanos}, but returns early to repeat the starts that failed. */
  public static void park(Object blocker, long nanos) {
    LockSupport.parkNanos(blocker, isShort ? Math.min(nanos, RETRY_NANOS) : nanos);
    if (isShort && isDue()) {
      retry();
    }
  }

  private static boolean isDue() {
    synchronized (FAILED) {
      long now = System.nanoTime();
      boolean isDue = now - dueNanos >= 0;
      dueNanos = isDue ? now + RETRY_NANOS : dueNanos;
      return isDue;
    }
  }

  private static void retry() {
    for (int i = 0; i < MAX_STARTS; i++) {
      Optional<Runnable> start = take();
      if (start.isEmpty()) {
        return;
      }
      if (!tries(start.get())) {
        var _ = add(start.get());
        return;
      }
    }
  }

  private static Optional<Runnable> take() {
    synchronized (FAILED) {
      Optional<Runnable> first = FAILED.stream().findFirst();
      first.ifPresent(FAILED::remove);
      isShort = first.isPresent();
      return first;
    }
  }
}
