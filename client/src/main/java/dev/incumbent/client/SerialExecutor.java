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
    execute(work, false);
  }

  /**
   * Queues a task.
   *
   * @param inline whether the calling thread runs it, if it can start now. That thread runs no
   *     other
   */
  void execute(Runnable work, boolean inline) {
    synchronized (this) {
      waiting.add(work);
      if (running || kept) {
        return;
      }
      running = true;
    }
    start(inline);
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
   * @param inline as for {@link #execute(Runnable, boolean)}
   */
  void resume(Runnable rest, boolean inline) {
    synchronized (this) {
      waiting.addFirst(rest);
      kept = false;
      if (running) {
        return;
      }
      running = true;
    }
    start(inline);
  }

  /** Called by the thread that has set {@link #running}, whose task is the first that waits. */
  private void start(boolean inline) {
    if (inline) {
      next().ifPresent(this::perform);
    }
    if (!inline || hasNext()) {
      executor.execute(name, this::run);
    }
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
    for (Optional<Runnable> work = next(); work.isPresent(); work = next()) {
      perform(work.get());
    }
  }

  private void perform(Runnable work) {
    try {
      current = Optional.of(Thread.currentThread());
      work.run();
    } catch (OutOfMemoryError e) {
      executor.reportOutOfMemory(e);
    } catch (RuntimeException | Error e) { // Otherwise, the queued tasks would never run.
      Daemon.report(LOG, "a task of " + name + " failed; continuing with the next one", e);
    } finally {
      current = Optional.empty();
    }
  }

  private synchronized Optional<Runnable> next() {
    return hasNext() ? Optional.of(waiting.remove()) : Optional.empty();
  }

  /** Whether a task can start. If none can, the next submitter has to start one. */
  private synchronized boolean hasNext() {
    running = !kept && !waiting.isEmpty();
    return running;
  }
}
