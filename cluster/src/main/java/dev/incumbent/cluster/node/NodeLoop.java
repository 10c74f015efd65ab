package dev.incumbent.cluster.node;

import dev.incumbent.cluster.wire.WriteBatch;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import dev.incumbent.time.MonotonicClock;
import java.util.PriorityQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A node's event loop. It runs tasks one at a time in submission order, and timers when they are
 * due.
 *
 * <p>Tasks run on whichever thread holds the loop's lock: either the loop's own thread, which also
 * runs the timers, or a thread that has just received a message, which saves a wake-up.
 *
 * <p>It differs from a client's {@link dev.incumbent.client.SerialLoop}, which continues after an
 * exception and has a single timer. A node must decide nothing after an exception. It also needs
 * many timers, tasks from threads that never run the loop, and the length of the queue.
 *
 * <p>Bounds: the queue is unbounded, but each producer limits its own pending tasks: streams by
 * their flow-control window, and the apply thread by its permits.
 *
 * <p>Threads: any thread may call {@link #execute} and {@link #arrived}, which never wait for the
 * lock. Only a task may call {@link #at}. Times are readings of the given clock.
 *
 * <p>Errors: a task that throws stops the loop, and is reported once. Queued tasks are dropped.
 */
final class NodeLoop implements AutoCloseable {
  private static final long CLOSE_MILLIS = 500;
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The most tasks that a thread runs in a row, so that an I/O thread returns to receiving. */
  private static final int MAX_TURNS = 64;

  private final MonotonicClock clock;
  private final Consumer<Throwable> onFailure;
  private final Thread thread;
  private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final ReentrantLock turns = new ReentrantLock();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>((a, b) -> Long.signum(a.nanos - b.nanos));
  private final AtomicBoolean progressed = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean closed;

  /** When the loop's own thread next wakes, at the latest. Guarded by {@link #turns}. */
  private long wakeAtNanos;

  /** A scheduled task, which can be cancelled. */
  static final class Timer {
    private final long nanos;
    private final Runnable task;

    private Timer(long nanos, Runnable task) {
      this.nanos = nanos;
      this.task = task;
    }
  }

  NodeLoop(String name, MonotonicClock clock, Consumer<Throwable> onFailure) {
    this.clock = clock;
    this.onFailure = onFailure;
    this.wakeAtNanos = clock.nanos();
    this.thread = Daemon.thread(name, ThreadStarts.retrying(Daemon.lasting(this::run)));
  }

  void start() {
    started = true;
    thread.start();
  }

  long now() {
    return clock.nanos();
  }

  /** Queues a task. It is dropped if the loop is closed. */
  void execute(Runnable task) {
    if (!closed) {
      tasks.add(task);
      // A thread that holds the lock checks the queue again after releasing it.
      if (!turns.isLocked()) {
        wake();
      }
    }
  }

  /** Queues a task and, if the loop is idle, runs queued tasks on the calling thread. */
  void arrived(Runnable task) {
    if (closed) {
      return;
    }
    tasks.add(task);
    if (!started || turns.isHeldByCurrentThread() || !turns.tryLock()) {
      return;
    }
    boolean wanted;
    WriteBatch batch = WriteBatch.begin();
    try {
      for (int i = 0; i < MAX_TURNS && runTask(); i++) {}
      wanted = dueNanos() - wakeAtNanos < 0;
    } finally {
      turns.unlock();
      batch.end();
    }
    if (wanted || !tasks.isEmpty()) {
      wake();
    }
  }

  private void wake() {
    LockSupport.unpark(thread);
  }

  /** Returns the number of queued tasks. */
  int depth() {
    return tasks.size();
  }

  /** Returns whether a task has finished since the last call. Any thread may call it. */
  boolean hasProgressed() {
    return progressed.getAndSet(false);
  }

  /** Runs a task at that reading of the clock, or as soon as possible after it. */
  Timer at(long nanos, Runnable task) {
    Timer timer = new Timer(nanos, task);
    timers.add(timer);
    return timer;
  }

  void cancel(Timer timer) {
    timers.remove(timer);
  }

  private void run() {
    long due = clock.nanos();
    while (!closed) {
      ThreadStarts.park(this, tasks.isEmpty() ? due - clock.nanos() : 0);
      closed |= Thread.interrupted();
      due = takeOwnTurns();
    }
  }

  /** Runs queued tasks and batches their writes. Returns the next time to wake. */
  private long takeOwnTurns() {
    WriteBatch batch = WriteBatch.begin();
    try {
      long due = takeOwnTurn();
      for (int i = 1; i < MAX_TURNS && !closed && !tasks.isEmpty(); i++) {
        due = takeOwnTurn();
      }
      return due;
    } finally {
      batch.end();
    }
  }

  /**
   * Runs one due timer and one task, so that neither starves the other. Returns the next time to
   * wake.
   */
  private long takeOwnTurn() {
    turns.lock();
    try {
      Timer first = timers.peek();
      if (first != null && first.nanos - clock.nanos() <= 0) {
        timers.remove(first);
        run(first.task);
      }
      runTask();
      wakeAtNanos = dueNanos();
      return wakeAtNanos;
    } finally {
      turns.unlock();
    }
  }

  private long dueNanos() {
    Timer first = timers.peek();
    return first == null ? clock.nanos() + MAX_WAIT_NANOS : first.nanos;
  }

  /** Runs the next task, and returns whether there was one. */
  private boolean runTask() {
    Runnable task = tasks.poll();
    if (task != null) {
      run(task);
    }
    return task != null;
  }

  private void run(Runnable task) {
    if (closed) {
      return;
    }
    try {
      task.run();
      progressed.lazySet(true);
    } catch (RuntimeException | Error e) {
      closed = true;
      onFailure.accept(e);
    }
  }

  /**
   * Stops the loop after the current task, and waits briefly for it unless called from it.
   * Idempotent.
   */
  @Override
  public void close() {
    closed = true;
    wake();
    if (Thread.currentThread() != thread && !turns.isHeldByCurrentThread()) {
      try {
        thread.join(CLOSE_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
