package dev.incumbent.client;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread pool for users' work. It has one thread per running task, because any task may run
 * indefinitely. Idle threads are kept for {@value #IDLE_MILLIS} ms.
 *
 * <p>Starting a thread can take milliseconds on a busy machine, so a submitter starts at most one.
 * That thread starts the next one, if needed, before it runs its own task. All tasks run with the
 * context class loader of the thread that created this executor.
 *
 * <p>Thread-safe. It has no lock, because the event loop must not queue behind a virtual thread
 * that waits for a carrier.
 */
final class TaskExecutor {
  private static final long IDLE_MILLIS = 5_000;
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  private record Task(String name, Runnable work) {}

  private final Consumer<Thread> starter;
  private final Queue<Task> waiting = new ConcurrentLinkedQueue<>();
  private final Semaphore unclaimed = new Semaphore(0);
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final AtomicInteger idle = new AtomicInteger();
  private final AtomicBoolean starting = new AtomicBoolean();
  private volatile Consumer<OutOfMemoryError> onOutOfMemory = _ -> {};

  TaskExecutor() {
    this(Thread::start);
  }

  /**
   * @param starter starts a thread, or throws {@link OutOfMemoryError} if it cannot
   */
  TaskExecutor(Consumer<Thread> starter) {
    this.starter = starter;
  }

  /**
   * Runs work on a thread of its own, which has that name meanwhile.
   *
   * @param work must not throw
   */
  void execute(String name, Runnable work) {
    waiting.add(new Task(name, work));
    unclaimed.release();
    startIfNeeded();
  }

  /** Sets the listener for a task that runs out of memory, and so may have lost its result. */
  void onOutOfMemory(Consumer<OutOfMemoryError> listener) {
    onOutOfMemory = listener;
  }

  void reportOutOfMemory(OutOfMemoryError error) {
    onOutOfMemory.accept(error);
  }

  /**
   * Starts a thread if work is waiting for one. Each renewal calls this too, in case an earlier
   * start failed. Otherwise, a leadership would be renewed whose work never runs.
   */
  void startIfNeeded() {
    if (unclaimed.availablePermits() <= idle.get() || !starting.compareAndSet(false, true)) {
      return;
    }
    try {
      // Does not inherit the thread-local values of earlier work.
      starter.accept(Daemon.isolated("incumbent-task", this::run));
    } catch (OutOfMemoryError e) {
      starting.set(false);
      Daemon.report(LOG, "cannot start a thread: application work is waiting for one", e);
    }
  }

  private void run() {
    starting.set(false);
    while (awaitTask()) {
      Task task = waiting.remove();
      try {
        Thread.currentThread().setName(task.name);
        Thread.currentThread().setContextClassLoader(loader);
        task.work.run();
      } catch (OutOfMemoryError e) {
        reportOutOfMemory(e);
      }
      // An interrupt was meant for the work that has returned.
      var _ = Thread.interrupted();
    }
  }

  /** Claims one of the waiting tasks, or returns false after the idle timeout or an interrupt. */
  private boolean awaitTask() {
    idle.incrementAndGet();
    try {
      return unclaimed.tryAcquire(IDLE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      return false;
    } finally {
      idle.decrementAndGet();
      // A submitter may have counted on this thread.
      startIfNeeded();
    }
  }
}
