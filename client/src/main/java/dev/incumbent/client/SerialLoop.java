package dev.incumbent.client;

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

  /** The longest rest of a loop whose handler waits for nothing. */
  private static final long LONGEST_REST_NANOS = 3_600_000_000_000L;

  /** A thread takes no more at once: it has something else to do. */
  private static final int MAX_TURNS = 64;

  /** Who takes the turns. */
  public interface Handler<E> {
    /** One turn. */
    void take(E event);

    /** One turn, because its time has come. */
    void wake();

    /** The monotonic time at which {@link #wake} is due; asked within a turn. */
    OptionalLong wakeAtNanos();

    /** Whether nothing is left to do, so that the loop's own thread ends; asked by any thread. */
    boolean isOver();

    /** How long the loop's own thread may rest at most; asked within a turn. */
    default long restNanos() {
      return LONGEST_REST_NANOS;
    }

    /** For what has no need of a turn: after each rest, on the loop's own thread. */
    default void rested() {}

    /** The loop is over: the last that its own thread does. */
    default void ended() {}
  }

  private final ConcurrentLinkedQueue<E> inbox = new ConcurrentLinkedQueue<>();
  private final ReentrantLock turns = new ReentrantLock();
  private final Handler<E> handler;
  private final Clocks clocks;
  private volatile Optional<Thread> thread = Optional.empty();

  /** When the loop's own thread looks again at the latest. Guarded by {@link #turns}. */
  private long lookAtNanos;

  public SerialLoop(Handler<E> handler, Clocks clocks) {
    this.handler = handler;
    this.clocks = clocks;
    lookAtNanos = clocks.nanos();
  }

  /** Starts the loop's own thread, which takes that event first. */
  public void start(String name, E first) {
    inbox.add(first);
    Thread started = Daemon.thread(name, Daemon.lasting(this::run));
    thread = Optional.of(started);
    started.start();
  }

  /** An event for whoever takes turns now, or else for the caller's own turn. */
  public void tell(E event) {
    inbox.add(event);
    // Whoever holds the lock looks into the inbox after it has let go.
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
      if (inbox.isEmpty()) {
        LockSupport.parkNanos(this, due - clocks.nanos());
      }
      due = takeOwnTurns();
      handler.rested();
      if (Thread.interrupted()) {
        LOG.log(Level.DEBUG, "{0} was interrupted and continues", Thread.currentThread().getName());
      }
    }
    handler.ended();
  }

  /** Takes what is there and what is due; returns when it must look again. */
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

  /** A fault of ours must not end the renewals of every candidacy: it is logged. */
  private static void turn(Runnable turn, Object what) {
    try {
      turn.run();
    } catch (RuntimeException | Error e) {
      Daemon.report(LOG, "the event loop failed while handling " + what, e);
    }
  }

  /** Until when nothing is to be done unless something happens. */
  private long dueNanos() {
    long bound = clocks.nanos() + handler.restNanos();
    OptionalLong due = handler.wakeAtNanos();
    return due.isPresent() && due.getAsLong() - bound < 0 ? due.getAsLong() : bound;
  }
}
