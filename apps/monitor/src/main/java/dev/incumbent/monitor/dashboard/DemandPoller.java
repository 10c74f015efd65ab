package dev.incumbent.monitor.dashboard;

import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repeats a read on its own thread while there is demand for it. However much demand there is, a
 * read is followed by a pause of the interval, or of its own duration if that is longer.
 *
 * <p>Thread-safe.
 */
final class DemandPoller implements AutoCloseable {
  /** A page asks every second, so it does not count as idle between two requests. */
  static final Duration IDLE = Duration.ofSeconds(3);

  interface Task {
    /** Returns why the read failed, if it did. */
    Optional<String> run() throws InterruptedException;
  }

  /**
   * How the last read ended.
   *
   * @param current false before the first read, and if the last one predates an idle period
   * @param problem empty unless a current read has failed
   */
  record Outcome(boolean current, Optional<String> problem) {
    static final Outcome OUTDATED = new Outcome(false, Optional.empty());
  }

  private final Semaphore demand = new Semaphore(0);
  private final Thread thread;
  private volatile Outcome outcome = Outcome.OUTDATED;

  /**
   * @param log receives the problem of each read
   */
  DemandPoller(String name, Duration interval, Task read, Consumer<Optional<String>> log) {
    thread = Daemon.thread(name, () -> poll(interval, read, log));
    thread.start();
  }

  /** Asks for one more read, and returns the outcome of the last one. */
  Outcome demand() {
    if (demand.availablePermits() == 0) {
      demand.release();
    }
    return outcome;
  }

  private void poll(Duration interval, Task read, Consumer<Optional<String>> log) {
    try {
      while (true) {
        if (!demand.tryAcquire(IDLE.toNanos(), TimeUnit.NANOSECONDS)) {
          outcome = Outcome.OUTDATED;
          demand.acquire();
        }
        demand.drainPermits();
        long start = System.nanoTime();
        Optional<String> problem = attempt(read);
        log.accept(problem);
        outcome = new Outcome(true, problem);
        TimeUnit.NANOSECONDS.sleep(Math.max(interval.toNanos(), System.nanoTime() - start));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Optional<String> attempt(Task read) throws InterruptedException {
    try {
      return read.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      Daemon.reportIfOutOfHeap(e);
      return Optional.of("unexpected error: " + e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
