package dev.incumbent.election.internal;

import dev.incumbent.election.Leadership;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The tasks that have one leadership in their {@link Lineage}.
 *
 * <p>Threads: thread-safe.
 */
public final class StartedTasks {
  /** No event reports a cancelled task, or the end of a lease. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Supplier<Optional<Leadership>> current;
  private final Supplier<String> onRejected;

  /** Weak, because an executor can drop a task without notice. */
  private final Set<Submission> submissions = Collections.newSetFromMap(new WeakHashMap<>());

  /** The commits that are being checked against the leadership, which must outlast them. */
  private int commits;

  /** The tasks are ordinary code. Set under this lock, and never cleared. */
  private volatile boolean isDetached;

  /**
   * @param current the leadership that may replace this one once it has ended
   * @param onRejected reports the rejection of a task, and returns an explanation
   */
  public StartedTasks(Supplier<Optional<Leadership>> current, Supplier<String> onRejected) {
    this.current = current;
    this.onRejected = onRejected;
  }

  public boolean isDetached() {
    return isDetached;
  }

  synchronized void detach() {
    isDetached = true;
    submissions.clear();
  }

  synchronized void add(Submission task) {
    if (!isDetached) {
      submissions.add(task);
    }
  }

  synchronized void remove(Submission task) {
    if (submissions.remove(task) && submissions.isEmpty()) {
      notifyAll();
    }
  }

  Optional<Leadership> findReplacement(Leadership own) {
    return isDetached || !own.remaining().isZero() ? Optional.empty() : current.get();
  }

  /** Returns whether a commit needs a check. If so, call {@link #endCommit} after it. */
  public synchronized boolean beginCommit() {
    commits += isDetached ? 0 : 1;
    return !isDetached;
  }

  public synchronized void endCommit() {
    commits--;
    notifyAll();
  }

  /** Reports that a fence has rejected a task, and returns what its exception should add. */
  public String rejected() {
    return onRejected.get();
  }

  /**
   * Waits for the tasks, and for the commits that are being checked. An interrupt that the work has
   * left behind does not end the wait, and is kept.
   *
   * @param nanosLeft how much longer to wait; asked repeatedly
   */
  public synchronized void await(LongSupplier nanosLeft) {
    boolean wasInterrupted = false;
    while (commits > 0 || submissions.stream().anyMatch(it -> it.isAwaited(System.nanoTime()))) {
      long nanos = nanosLeft.getAsLong();
      if (nanos <= 0) {
        break;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(nanos, POLL_NANOS));
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
