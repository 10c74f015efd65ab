package dev.incumbent.threads.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Creates daemon threads. They do not keep the process alive; the application does that by waiting
 * for its work. The build rejects {@code new Thread} elsewhere in the shipped code.
 *
 * <p>They are platform threads, and protocol work must stay on them. Virtual threads share their
 * carriers with the application, and are not preempted: with its carrier busy, a virtual thread's
 * timer of 1 s fired after 7 s, which would lose a lease.
 */
public final class Daemon {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** After an {@link OutOfMemoryError}, an immediate retry would fail again. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long IDLE_SECONDS = 5;

  /** Causes can form a cycle. This class walks them itself, because it may have no heap. */
  private static final int MAX_CAUSES = 10;

  private static final String NO_HEAP = "a background task ran out of memory";

  private Daemon() {}

  /** Returns a daemon thread. It also serves as a shutdown hook, which the JVM always awaits. */
  public static Thread thread(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a daemon thread that inherits no thread-local values from the calling thread. */
  public static Thread isolated(String name, Runnable work) {
    Thread thread = new Thread(null, work, name, 0, false);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a thread that keeps the process alive, even if a daemon thread creates it. */
  public static Thread keepingAlive(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(false);
    return thread;
  }

  /** Starts a thread that no caller joins, as soon as the process can have one. */
  public static void start(String name, Runnable work) {
    ThreadStarts.soon(thread(name, work)::start);
  }

  /** Starts a thread, or else runs the work on this one. For a shutdown, which must not wait. */
  public static void startOrRun(String name, Runnable work) {
    if (!ThreadStarts.tries(thread(name, work)::start)) {
      work.run();
    }
  }

  /**
   * Returns a pool of up to {@code size} threads, each of which ends after that idle time. If no
   * thread can be started, tasks wait in the queue.
   */
  public static ThreadPoolExecutor pool(
      int size, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory threads) {
    return new ThreadPools.Pool(size, idle, queue, threads);
  }

  /** The same, with an unbounded queue. */
  public static ThreadPoolExecutor pool(int size, ThreadFactory threads) {
    return pool(size, Duration.ofSeconds(IDLE_SECONDS), new LinkedBlockingQueue<>(), threads);
  }

  /**
   * Returns a pool that runs each task immediately, on an idle thread or else a new one. A thread
   * ends when it has been idle for {@value #IDLE_SECONDS} s, and inherits no thread-local values.
   * {@code execute} throws {@link OutOfMemoryError} if it needs a thread and none can be started.
   */
  public static ExecutorService cachedPool(String name) {
    ThreadFactory threads = work -> isolated(name, work);
    return new ThreadPoolExecutor(
        0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
  }

  /**
   * Wraps work so that it restarts shortly after it throws, even an {@link Error}, and ends when it
   * returns. Use it for a thread that others would otherwise wait for forever.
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
      try {
        String name = Thread.currentThread().getName();
        LOG.log(Level.ERROR, "thread " + name + " caught an unexpected error and continues", e);
      } catch (RuntimeException | Error _) {
        // Without heap, even building the message fails.
      }
      return false;
    }
  }

  /**
   * Returns a scheduler whose single thread exists only while there are tasks. Unlike the JVM's own
   * timer and common pool, no application can block it. It drops tasks after its shutdown. If its
   * thread cannot be started, tasks are late, but not lost.
   */
  public static ScheduledExecutorService timer(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer = new ThreadPools.Timer(threads);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /**
   * Like {@link #timer}, but its thread exists from the start until shutdown. Use it for tasks that
   * must be on time even if no thread can be started.
   */
  public static ScheduledExecutorService readyTimer(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer = new ThreadPools.Timer(threads);
    timer.prestartCoreThread();
    return timer;
  }

  /**
   * Whether the fault or one of its causes is an {@link OutOfMemoryError}, except the one that the
   * JVM throws if it cannot start a thread. Throws nothing, even without heap.
   */
  public static boolean isOutOfHeap(@Nullable Throwable fault) {
    try {
      for (int depth = 0; fault != null && depth < MAX_CAUSES; depth++, fault = fault.getCause()) {
        // ForkJoinTask rethrows a copy, whose cause is the original.
        if (fault instanceof OutOfMemoryError && !(fault.getCause() instanceof OutOfMemoryError)) {
          StackTraceElement[] stack = fault.getStackTrace();
          return stack.length == 0
              || !(stack[0].isNativeMethod() && stack[0].getClassName().equals("java.lang.Thread"));
        }
      }
      return false;
    } catch (OutOfMemoryError _) {
      return true;
    }
  }

  /** Logs an exhausted heap that the caller survives. The command line halts when it is logged. */
  public static void reportIfOutOfHeap(Throwable fault) {
    if (isOutOfHeap(fault)) {
      report(LOG, NO_HEAP, fault);
    }
  }

  /** Logs a fault, unless there is no memory left for that either. */
  public static void report(Logger log, String what, Throwable fault) {
    try {
      log.log(Level.ERROR, what, fault);
    } catch (RuntimeException | Error _) {
      // The caller must continue, because no other thread does its work.
    }
  }
}
