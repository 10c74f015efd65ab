package dev.incumbent.client;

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
   * @param name of the thread meanwhile
   */
  SerialExecutor(TaskExecutor executor, String name) {
    this.executor = executor;
    this.name = name;
  }

  /**
   * Runs that next.
   *
   * @param work does not throw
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

  /** What runs keeps its turn after it has returned: nothing else runs until it goes on. */
  synchronized void keep() {
    kept = true;
  }

  /**
   * Runs the rest of what has kept its turn.
   *
   * @param rest does not throw
   */
  void goOn(Runnable rest) {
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

  /** Whether something runs, is to run, or keeps its turn. */
  synchronized boolean isBusy() {
    return running || kept;
  }

  /** Whether the calling thread is the one that runs it. */
  boolean isOwnThread() {
    return current.filter(thread -> thread == Thread.currentThread()).isPresent();
  }

  private void run() {
    current = Optional.of(Thread.currentThread());
    Optional<Runnable> work = next();
    while (work.isPresent()) {
      try {
        work.get().run();
      } catch (RuntimeException | Error e) { // Or what waits would never have its turn.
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
