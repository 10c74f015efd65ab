package dev.incumbent.lab.simulation.runtime;

import java.util.PriorityQueue;

/**
 * Virtual time. Runs tasks one at a time in the order of their times, and tasks with equal times in
 * the order in which they were scheduled.
 */
public final class Scheduler {
  /** One millisecond in nanoseconds, the unit of virtual time. */
  public static final long MILLI = 1_000_000;

  private record Task(long atNanos, long sequence, Runnable action) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final PriorityQueue<Task> queue = new PriorityQueue<>();
  private long now;
  private long scheduledCount;
  private long executedCount;

  public long now() {
    return now;
  }

  /** The number of tasks that have run. */
  public long executedCount() {
    return executedCount;
  }

  public void at(long nanos, Runnable action) {
    queue.add(new Task(Math.max(nanos, now), scheduledCount++, action));
  }

  public void after(long nanos, Runnable action) {
    at(now + nanos, action);
  }

  /** Runs every task that is due by that time. */
  public void runUntil(long nanos) {
    boolean more = true;
    while (more) {
      more = step(nanos);
    }
  }

  /** Runs the next task unless it is due after {@code untilNanos}. Returns whether a task ran. */
  public boolean step(long untilNanos) {
    Task next = queue.peek();
    if (next == null || next.atNanos > untilNanos) {
      now = Math.max(now, untilNanos);
      return false;
    }
    queue.remove();
    now = next.atNanos;
    executedCount++;
    next.action.run();
    return true;
  }
}
