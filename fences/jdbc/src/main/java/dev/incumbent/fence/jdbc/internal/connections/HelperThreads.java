package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Starts the fence's background work, and tolerates a shortage of threads. */
public final class HelperThreads {
  private static final Logger LOG = System.getLogger(LoggerNames.LEADER_CONNECTIONS);

  private HelperThreads() {}

  /** Returns false if no thread could be started; a later attempt may succeed. */
  public static boolean tryExecute(Executor threads, Runnable task) {
    try {
      threads.execute(task);
      return true;
    } catch (OutOfMemoryError | RejectedExecutionException _) {
      return false;
    }
  }

  /** Returns a thread that is still new if it could not be started. */
  static Thread start(Runnable task) {
    Thread thread = Daemon.thread("incumbent-cancel", task);
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "No thread could be started to cancel a statement", e);
    }
    return thread;
  }

  /** Returns whether the thread has ended. Waits despite an abandoned worker's interrupt flag. */
  static boolean await(Thread thread, long millis) {
    boolean interrupted = Thread.interrupted();
    try {
      thread.join(millis);
    } catch (InterruptedException _) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }
}
