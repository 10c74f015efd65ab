package dev.incumbent.client;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, in order, and holds a thread only while there is a task to run. A task
 * that has returned can keep its turn without occupying a thread until it resumes.
 *
 * <p>Thread-safe. No task runs under its lock.
 */
final class SerialExecutor implements Executor {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  private final TaskExecutor executor;
  private final String name;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean running;
  private boolean kept;
  private volatile Optional<Thread> current = Optional.empty();

  /**
   * @param name the thread's name while it runs a task
   */
  SerialExecutor(TaskExecutor executor, String name) {
    this.executor = executor;
    this.name = name;
  }

  /**
   * Queues a task.
   *
   * @param work must not throw
   */
  @Override
  public void execute(Runnable work) {
    synchronized (this) {
      waiting.add(work);
      if (running || kept) {
        return;
      }
      running = true;
    }
    executor.execute(name, this::run);
  }

  /**
   * Lets the current task keep its turn after it returns: no other task runs until {@link #resume}.
   */
  synchronized void keep() {
    kept = true;
  }

  /**
   * Resumes the task that kept its turn.
   *
   * @param rest must not throw
   */
  void resume(Runnable rest) {
    synchronized (this) {
      waiting.addFirst(rest);
      kept = false;
      if (running) {
        return;
      }
      running = true;
    }
    executor.execute(name, this::run);
  }

  /** Whether a task is running, is queued, or keeps its turn. */
  synchronized boolean isBusy() {
    return running || kept;
  }

  /** Whether the calling thread is running one of the tasks. */
  boolean isOwnThread() {
    return current.filter(thread -> thread == Thread.currentThread()).isPresent();
  }

  private void run() {
    current = Optional.of(Thread.currentThread());
    Optional<Runnable> work = next();
    while (work.isPresent()) {
      try {
        work.get().run();
      } catch (OutOfMemoryError e) {
        executor.reportOutOfMemory(e);
      } catch (RuntimeException | Error e) { // Otherwise, the queued tasks would never run.
        Daemon.report(LOG, "a task of " + name + " failed; continuing with the next one", e);
      }
      work = next();
    }
  }

  private synchronized Optional<Runnable> next() {
    Optional<Runnable> next = kept ? Optional.empty() : Optional.ofNullable(waiting.poll());
    if (next.isEmpty()) {
      running = false;
      current = Optional.empty();
    }
    return next;
  }
}
