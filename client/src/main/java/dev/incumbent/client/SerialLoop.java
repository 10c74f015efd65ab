package dev.incumbent.client;

import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that handles one event at a time, whichever thread submits it. Handling one event
 * is called a turn.
 *
 * <p>Only one thread takes turns at a time. That is either the loop's own thread, which runs the
 * timers, or a thread that submits an event, such as a network thread or a user's calling thread.
 * Handling the event directly saves a thread switch. A virtual thread only queues its event,
 * because it could lose its carrier during a turn. No user code runs in a turn (C-2).
 *
 * <p>If a turn fails, the error is logged and the loop continues, because the other leases must
 * still be renewed. An {@link OutOfMemoryError} can leave the handler's state half changed at any
 * point, so it aborts the loop. A node uses a different loop, because it must stop on its first
 * fault.
 *
 * <p>The inbox itself is unbounded; the handler's callers limit the work in progress.
 *
 * <p>Threading: any thread may call {@link #tell}, which never blocks.
 *
 * @param <E> the type of event
 */
public final class SerialLoop<E> {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** The longest sleep of a loop without a timer. */
  private static final long LONGEST_REST_NANOS = 3_600_000_000_000L;

  /** The most turns in a row for a submitting thread, which has other work to do. */
  private static final int MAX_TURNS = 64;

  private static final long ABORTED_REST_NANOS = 250_000_000;

  /** Handles the loop's events and timers. */
  public interface Handler<E> {
    /** Handles one event. */
    void take(E event);

    /** Handles a timer that is due. */
    void wake();

    /** The monotonic time at which {@link #wake} is due. Called within a turn. */
    OptionalLong wakeAtNanos();

    /** Whether the loop's own thread can end. Any thread may call it. */
    boolean isOver();

    /** The longest time that the loop's own thread may sleep. Called within a turn. */
    default long restNanos() {
      return LONGEST_REST_NANOS;
    }

    /** Called on the loop's own thread after each sleep, outside a turn. */
    default void rested() {}

    /**
     * Replaces all turns once the loop is aborted. It is repeated until {@link #isOver}, because it
     * may itself run out of memory.
     */
    default void abort(OutOfMemoryError cause) {}

    /** Called on the loop's own thread just before it ends. */
    default void ended() {}
  }

  private final ConcurrentLinkedQueue<E> inbox = new ConcurrentLinkedQueue<>();
  private final ReentrantLock turns = new ReentrantLock();
  private final Handler<E> handler;
  private final Clocks clocks;
  private volatile @Nullable Thread thread;
  private volatile @Nullable OutOfMemoryError abortCause;
  private volatile boolean hasEnded;

  /** When the loop's own thread wakes at the latest. Guarded by {@link #turns}. */
  private long lookAtNanos;

  public SerialLoop(Handler<E> handler, Clocks clocks) {
    this.handler = handler;
    this.clocks = clocks;
    lookAtNanos = clocks.nanos();
  }

  /** Starts the loop's own thread with a first event. */
  public void start(String name, E first) {
    inbox.add(first);
    Thread started = Daemon.thread(name, ThreadStarts.retrying(Daemon.lasting(this::run)));
    thread = started;
    ThreadStarts.soon(started::start);
  }

  /** Submits an event. The caller handles it, unless another thread is taking turns. */
  public void tell(E event) {
    try {
      inbox.add(event);
    } catch (OutOfMemoryError e) {
      abort(e); // The handler would wait for the lost event forever.
    }
    if (!hasEnded && Thread.currentThread().isVirtual()) {
      LockSupport.unpark(thread);
      return;
    }
    // The lock's holder checks the inbox again after unlocking.
    if (turns.isHeldByCurrentThread() || !turns.tryLock()) {
      return;
    }
    boolean wanted;
    try {
      takeTurns();
      wanted = handler.isOver() || dueNanos() - lookAtNanos < 0;
    } catch (OutOfMemoryError _) {
      wanted = true;
    } finally {
      turns.unlock();
    }
    if (wanted || !inbox.isEmpty()) {
      LockSupport.unpark(thread);
    }
  }

  /** Permanently stops handling events and timers. Any thread may call it; it needs no memory. */
  public void abort(OutOfMemoryError cause) {
    if (abortCause == null) {
      abortCause = cause;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    long due = clocks.nanos();
    while (!handler.isOver()) {
      long restNanos = inbox.isEmpty() ? due - clocks.nanos() : 0;
      ThreadStarts.park(this, abortCause == null ? restNanos : ABORTED_REST_NANOS);
      due = takeOwnTurns();
      handler.rested();
      if (Thread.interrupted()) {
        LOG.log(Level.DEBUG, "{0} was interrupted and continues", Thread.currentThread().getName());
      }
    }
    hasEnded = true;
    while (!inbox.isEmpty()) {
      var _ = takeOwnTurns();
    }
    handler.ended();
  }

  /** Handles queued events and a due timer, and returns when to wake next. */
  private long takeOwnTurns() {
    turns.lock();
    try {
      takeTurns();
      OptionalLong due = findTimer();
      if (due.isPresent() && due.getAsLong() - clocks.nanos() <= 0) {
        turn(handler::wake, "a timer");
      }
      lookAtNanos = dueNanos();
      return lookAtNanos;
    } finally {
      turns.unlock();
    }
  }

  private void takeTurns() {
    for (int i = 0; i < MAX_TURNS && abortCause == null && !inbox.isEmpty(); i++) {
      turn(() -> handler.take(inbox.remove()), inbox.element().getClass());
    }
    OutOfMemoryError cause = abortCause;
    if (cause != null) {
      inbox.clear();
      turn(() -> handler.abort(cause), cause);
    }
  }

  /** Logs an internal error, which must not stop the renewals of every candidacy. */
  private void turn(Runnable turn, Object what) {
    try {
      turn.run();
    } catch (OutOfMemoryError e) {
      abort(e);
    } catch (RuntimeException | Error e) {
      Daemon.report(LOG, "the event loop failed while handling " + what, e);
    }
  }

  /** When the loop must wake if no event arrives. */
  private long dueNanos() {
    long bound = clocks.nanos() + handler.restNanos();
    OptionalLong due = findTimer();
    return due.isPresent() && due.getAsLong() - bound < 0 ? due.getAsLong() : bound;
  }

  private OptionalLong findTimer() {
    return abortCause == null ? handler.wakeAtNanos() : OptionalLong.empty();
  }
}
