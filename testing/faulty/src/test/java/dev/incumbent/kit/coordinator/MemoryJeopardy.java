package dev.incumbent.kit.coordinator;

import dev.incumbent.election.LeaderTask;

/**
 * Calls a task's {@code onJeopardy} and {@code onSafe}, one at a time, off the work's thread.
 *
 * <p>Threads: thread-safe.
 */
final class MemoryJeopardy {
  private final LeaderTask task;
  private final MemoryLeadership leadership;
  private final CoordinatorDefect defect;
  private boolean current;
  private boolean delivered;
  private boolean delivering;
  private boolean ended;

  MemoryJeopardy(LeaderTask task, MemoryLeadership leadership, CoordinatorDefect defect) {
    this.task = task;
    this.leadership = leadership;
    this.defect = defect;
  }

  synchronized void set(boolean inJeopardy) {
    current = inJeopardy;
    deliverNext();
  }

  private synchronized void deliverNext() {
    if (delivering || ended || current == delivered || leadership.wasStopped()) {
      return;
    }
    delivering = true;
    delivered = current;
    boolean jeopardy = current;
    Daemons.POOL.execute(() -> deliver(jeopardy));
  }

  private void deliver(boolean jeopardy) {
    try {
      if (jeopardy) {
        task.onJeopardy(leadership);
      } else if (defect != CoordinatorDefect.OMITS_ON_SAFE) {
        task.onSafe(leadership);
      }
    } finally {
      finishDelivery();
    }
  }

  private synchronized void finishDelivery() {
    delivering = false;
    notifyAll();
    deliverNext();
  }

  /** Starts no further callback, and waits for the one that is running. */
  synchronized void end() throws InterruptedException {
    ended = true;
    while (delivering && defect != CoordinatorDefect.DOES_NOT_AWAIT_JEOPARDY_CALLBACKS) {
      wait();
    }
  }
}
