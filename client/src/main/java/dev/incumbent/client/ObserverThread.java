package dev.incumbent.client;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Observation;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.Interrupts;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One observer and the thread that calls it.
 *
 * <p>At most {@value #MAX_WAITING} calls are queued for a slow observer. Beyond that they are
 * dropped, and the next call is a resync (I13). If the observer throws, the exception is logged and
 * delivery continues.
 *
 * <p>Thread-safe. The observer is called with no lock held.
 */
final class ObserverThread implements Observation {
  static final int MAX_WAITING = 4_096;

  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  private final ArrayDeque<Consumer<ElectionObserver>> waiting = new ArrayDeque<>();
  private final long id;
  private final ElectionObserver observer;
  private final LongConsumer overflowed;
  private final LongConsumer ended;
  private final SlowCallbacks slow;
  private final Thread thread;
  private boolean dropping;
  private boolean stopped;
  private boolean calling;

  ObserverThread(
      long id,
      ElectionObserver observer,
      LongConsumer overflowed,
      LongConsumer ended,
      SlowCallbacks slow) {
    this.id = id;
    this.observer = observer;
    this.overflowed = overflowed;
    this.ended = ended;
    this.slow = slow;
    this.thread = Daemon.thread("incumbent-observer-" + id, Daemon.lasting(this::run));
  }

  void start() {
    ThreadStarts.soon(thread::start);
  }

  void resync(ElectionEvent.Position at, List<ElectionView> views) {
    synchronized (this) {
      dropping = false;
    }
    add(it -> it.resync(at, views));
  }

  void told(List<ElectionEvent> events) {
    events.forEach(event -> add(it -> it.event(event)));
  }

  void connected(boolean connected) {
    add(it -> it.connected(connected));
  }

  /** Stops further calls, without waiting for one in progress. */
  synchronized void stop() {
    stopped = true;
    waiting.clear();
    notifyAll();
  }

  /** Also waits for a call in progress, unless the observer itself is the caller. */
  @Override
  public void close() {
    boolean first;
    synchronized (this) {
      first = !stopped;
      stop();
    }
    if (first) {
      ended.accept(id);
    }
    if (Thread.currentThread() != thread) {
      Interrupts.deferDuring(this::awaitCall);
    }
  }

  private void add(Consumer<ElectionObserver> call) {
    synchronized (this) {
      if (stopped || dropping) {
        return;
      }
      if (waiting.size() < MAX_WAITING) {
        waiting.add(call);
        notifyAll();
        return;
      }
      waiting.clear();
      dropping = true;
    }
    overflowed.accept(id);
  }

  private synchronized void awaitCall() {
    try {
      while (calling) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    while (true) {
      Consumer<ElectionObserver> call;
      synchronized (this) {
        if (!awaitNext()) {
          return;
        }
        call = waiting.remove();
        calling = true;
      }
      try {
        tell(call);
      } finally {
        synchronized (this) {
          calling = false;
          notifyAll();
        }
      }
    }
  }

  /**
   * Waits for a queued call, and returns false once stopped. The caller holds this object's lock.
   */
  private boolean awaitNext() {
    while (waiting.isEmpty() && !stopped) {
      try {
        wait();
      } catch (InterruptedException e) {
        LOG.log(Level.DEBUG, "an observer's thread was interrupted and continues", e);
      }
    }
    return !stopped;
  }

  private void tell(Consumer<ElectionObserver> call) {
    long running = slow.begin("observer " + id + " (" + observer.getClass().getName() + ")");
    try {
      call.accept(observer);
    } catch (Throwable t) {
      LOG.log(Level.ERROR, "observer " + observer.getClass().getName() + " threw an exception", t);
    } finally {
      slow.end(running);
    }
  }
}
