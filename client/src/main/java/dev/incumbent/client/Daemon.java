package dev.incumbent.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Creates daemon threads. They do not keep the process alive; the application does that by waiting
 * for its work.
 */
public final class Daemon {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** What failed for want of memory would fail again at once. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long IDLE_SECONDS = 5;

  private Daemon() {}

  public static Thread thread(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * The same work, begun again a moment after it threw, be it an {@link Error}: for a thread that
   * serves others, who would wait for it in vain. It ends when the work returns.
   */
  public static Runnable lasting(Runnable work) {
    return () -> {
      while (!returns(work)) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    };
  }

  private static boolean returns(Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException | Error e) {
      report(
          LOG,
          "thread "
              + Thread.currentThread().getName()
              + " caught an unexpected error and continues",
          e);
      return false;
    }
  }

  /**
   * Runs tasks when they are due, on one thread that exists only while there are any. Unlike the
   * JVM's own timer and common pool, no application can block it. What is handed over after its
   * shutdown is dropped.
   */
  public static ScheduledExecutorService timer(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /**
   * As {@link #timer}, with a thread that is there from the beginning until its shutdown: for tasks
   * that nobody would miss if none could be had when they are due.
   */
  public static ScheduledExecutorService readyTimer(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    timer.prestartCoreThread();
    return timer;
  }

  /** Logs a fault, unless there is no memory left for that either. */
  public static void report(Logger log, String what, Throwable fault) {
    try {
      log.log(Level.ERROR, what, fault);
    } catch (RuntimeException | Error e) {
      // Whoever reports goes on all the same: nobody else would do its work.
    }
  }
}
