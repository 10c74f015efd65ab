package dev.incumbent.cluster.engine;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Creates the engine's threads, named after their node and purpose for thread dumps. */
final class EngineThreads {

  private EngineThreads() {}

  static ThreadFactory factory(String nodeId, String purpose) {
    return task -> {
      Thread thread = new EngineThread(task, "engine-" + nodeId + "-" + purpose);
      thread.setDaemon(true);
      return thread;
    };
  }

  /**
   * Waits for an executor to terminate, except on an engine thread, which could wait for itself.
   */
  static boolean awaitUnlessInside(ExecutorService executor, long boundMillis) {
    if (isInside()) {
      return true;
    }
    try {
      return executor.awaitTermination(boundMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  static boolean isInside() {
    return Thread.currentThread() instanceof EngineThread;
  }

  private static final class EngineThread extends Thread {
    EngineThread(Runnable task, String name) {
      super(task, name);
    }
  }
}
