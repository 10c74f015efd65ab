package dev.incumbent.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Takes one event after the other, whichever threads bring them: a protocol's turns.
 *
 * <p>One thread at a time takes turns: the loop's own, which keeps the time, or one that has
 * something to tell, which then need not wake another: one on which something has arrived, or a
 * user's that calls. No user code runs in a turn (C-2).
 *
 * <p>A turn that fails is logged, and the next one is taken: the other leases must be renewed. A
 * node has a loop of its own, because it has to end with its first fault.
 *
 * <p>The inbox has no bound of its own: the handler's callers bound what is under way.
 *
 * <p>Threads: {@link #tell} by any thread, which it never blocks.
 *
 * @param <E> what is told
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
