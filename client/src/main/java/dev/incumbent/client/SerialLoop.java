package dev.incumbent.client;

import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An event loop that handles one event at a time, whichever thread submits it. Handling one event
 * is called a turn.
 *
 * <p>Only one thread takes turns at a time. That is either the loop's own thread, which runs the
 * timers, or a thread that submits an event, such as a network thread or a user's calling thread.
 * Handling the event directly saves a thread switch. No user code runs in a turn (C-2).
 *
 * <p>If a turn fails, the error is logged and the loop continues, because the other leases must
 * still be renewed. A node uses a different loop, because it must stop on its first fault.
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

    /** Called on the loop's own thread just before it ends. */
    default void ended() {}
  }

  private final ConcurrentLinkedQueue<E> inbox = new ConcurrentLinkedQueue<>();
  private final ReentrantLock turns = new ReentrantLock();
  private final Handler<E> handler;
  private final Clocks clocks;
  private volatile Optional<Thread> thread = Optional.empty();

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
    thread = Optional.of(started);
    ThreadStarts.soon(started::start);
  }

  /** Submits an event. The caller handles it, unless another thread is taking turns. */
  public void tell(E event) {
    inbox.add(event);
    // The lock's holder checks the inbox again after unlocking.
    if (turns.isHeldByCurrentThread() || !turns.tryLock()) {
      return;
    }
    boolean wanted;
    try {
      takeTurns();
      wanted = handler.isOver() || dueNanos() - lookAtNanos < 0;
    } finally {
      turns.unlock();
    }
    if (wanted || !inbox.isEmpty()) {
      thread.ifPresent(LockSupport::unpark);
    }
  }

  private void run() {
    long due = clocks.nanos();
    while (!handler.isOver()) {
      ThreadStarts.park(this, inbox.isEmpty() ? due - clocks.nanos() : 0);
      due = takeOwnTurns();
      handler.rested();
      if (Thread.interrupted()) {
        LOG.log(Level.DEBUG, "{0} was interrupted and continues", Thread.currentThread().getName());
      }
    }
    handler.ended();
  }

  /** Handles queued events and a due timer, and returns when to wake next. */
  private long takeOwnTurns() {
    turns.lock();
    try {
      takeTurns();
      OptionalLong due = handler.wakeAtNanos();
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
    for (int i = 0; i < MAX_TURNS && !inbox.isEmpty(); i++) {
      E event = inbox.remove();
      turn(() -> handler.take(event), event.getClass());
    }
  }

  /** Logs an internal error, which must not stop the renewals of every candidacy. */
  private static void turn(Runnable turn, Object what) {
    try {
      turn.run();
    } catch (RuntimeException | Error e) {
      Daemon.report(LOG, "the event loop failed while handling " + what, e);
    }
  }

  /** When the loop must wake if no event arrives. */
  private long dueNanos() {
    long bound = clocks.nanos() + handler.restNanos();
    OptionalLong due = handler.wakeAtNanos();
    return due.isPresent() && due.getAsLong() - bound < 0 ? due.getAsLong() : bound;
  }
}
