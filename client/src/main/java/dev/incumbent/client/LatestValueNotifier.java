package dev.incumbent.client;

import dev.incumbent.threads.internal.Daemon;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Delivers the latest value to a listener, one call at a time, and skips values that are superseded
 * before delivery. It holds a thread only while there is something to deliver.
 *
 * <p>Thread-safe. User code runs only on that thread, with no lock held (C-2).
 */
final class LatestValueNotifier<T> {
  private final TaskExecutor executor;
  private final String name;
  private final Consumer<T> receiver;
  private T told;
  private T newest;
  private boolean running;
  private boolean ended;
  private Optional<Thread> thread = Optional.empty();

  /**
   * @param name the thread's name during a delivery
   * @param told the value that the receiver already knows or assumes
   * @param receiver is called again after a pause if it throws
   */
  LatestValueNotifier(TaskExecutor executor, String name, T told, Consumer<T> receiver) {
    this.executor = executor;
    this.name = name;
    this.told = told;
    this.newest = told;
    this.receiver = receiver;
  }

  synchronized void set(T value) {
    newest = value;
    if (running) {
      executor.startIfNeeded();
    } else if (!ended && !newest.equals(told)) {
      executor.execute(name, Daemon.lasting(this::run));
      running = true;
    }
  }

  /** Stops further deliveries, without waiting for one in progress. */
  synchronized void end() {
    ended = true;
  }

  /** Waits for a delivery in progress, unless the receiver itself is the caller. */
  synchronized void awaitCall() {
    try {
      while (running && !isOwnThread()) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isOwnThread() {
    return thread.filter(it -> it == Thread.currentThread()).isPresent();
  }

  private void run() {
    while (true) {
      T value;
      synchronized (this) {
        thread = Optional.of(Thread.currentThread());
        if (ended || newest.equals(told)) {
          running = false;
          thread = Optional.empty();
          notifyAll();
          return;
        }
        value = newest;
      }
      receiver.accept(value);
      synchronized (this) {
        told = value;
      }
    }
  }
}
