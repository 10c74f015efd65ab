package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
  private final @Nullable StartedTasks whole;

  /** Weak, because an executor can drop a task without notice. */
  private final Set<Submission> submissions = Collections.newSetFromMap(new WeakHashMap<>());

  /** The commits that the leadership must outlast, each with a test for an end without notice. */
  private final Map<Object, BooleanSupplier> commits = new HashMap<>();

  /** The tasks are ordinary code. Set under this lock, and never cleared. */
  private volatile boolean isDetached;

  /** See {@link #adopt}. */
  private volatile @Nullable StartedTasks adopter;

  /**
   * @param current the leadership that may replace this one once it has ended
   * @param onRejected reports the rejection of a task, and returns an explanation
   */
  public StartedTasks(Supplier<Optional<Leadership>> current, Supplier<String> onRejected) {
    this.current = current;
    this.onRejected = onRejected;
    this.whole = null;
  }

  /** Creates a part that can be detached by itself. Only its commits are awaited. */
  StartedTasks(StartedTasks whole, String explanation) {
    this.current = whole.current;
    this.onRejected = () -> explanation + whole.rejected();
    this.whole = whole;
  }

  public boolean isDetached() {
    return isDetached || (whole != null && whole.isDetached());
  }

  /** Creates a set that belongs to no leadership, and that only {@link #adopt} fills. */
  public static StartedTasks forAdoption() {
    return new StartedTasks(Optional::empty, () -> "");
  }

  /**
   * Also awaits the tasks that follow the commits of {@code work}, including those that are added
   * later. Call it before {@link Lineage#detach}, which forgets them.
   */
  public void adopt(Leadership work) {
    for (Leadership it : Lineage.NONE.transform(_ -> Stream.of(work)).leaderships()) {
      StartedTasks tasks = Lineage.tasks(it);
      tasks.adopter = this;
      tasks.snapshot().stream().filter(Submission::followsCommit).forEach(this::add);
    }
  }

  private synchronized List<Submission> snapshot() {
    return new ArrayList<>(submissions);
  }

  synchronized void detach() {
    isDetached = true;
    submissions.clear();
  }

  void add(Submission task) {
    synchronized (this) {
      if (!isDetached) {
        submissions.add(task);
      }
    }
    StartedTasks other = adopter;
    if (other != null && task.followsCommit()) {
      other.add(task);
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

  /**
   * Returns whether a commit needs a check. If so, the release waits until {@link #endCommit}, or
   * until {@code isOver}.
   */
  public boolean beginCommit(Object commit, BooleanSupplier isOver) {
    if (whole != null) {
      // In this order, because a part is detached before the release looks for commits.
      Object own = List.of(this, commit);
      if (whole.beginCommit(own, isOver) && !isDetached) {
        return true;
      }
      whole.endCommit(own);
      return false;
    }
    var _ = hasCommits();
    synchronized (this) {
      if (!isDetached) {
        commits.put(commit, isOver);
      }
      return !isDetached;
    }
  }

  public synchronized void endCommit(Object commit) {
    if (whole != null) {
      whole.endCommit(List.of(this, commit));
    }
    commits.remove(commit);
    notifyAll();
  }

  /** Reports the rejection of a task, and returns an explanation. */
  public String rejected() {
    return onRejected.get();
  }

  /** Whether {@link #isBusy} is false permanently. Unlike that, it runs no framework's code. */
  public synchronized boolean isSettled() {
    return isDetached && commits.isEmpty();
  }

  /** Whether {@link #await} has anything to wait for. */
  public boolean isBusy() {
    return hasTasks() || hasCommits();
  }

  /**
   * Waits for the tasks, and for the commits that are being checked. An interrupt that the work has
   * left behind does not end the wait, and is kept.
   *
   * @param nanosLeft how much longer to wait; asked repeatedly
   */
  public void await(LongSupplier nanosLeft) {
    await(this::isBusy, nanosLeft);
  }

  /** Like {@link #await}, but only for the commits. */
  public void awaitCommits(LongSupplier nanosLeft) {
    await(this::hasCommits, nanosLeft);
  }

  private void await(BooleanSupplier isBusy, LongSupplier nanosLeft) {
    boolean wasInterrupted = false;
    while (isBusy.getAsBoolean() && nanosLeft.getAsLong() > 0) {
      try {
        pause(Math.min(nanosLeft.getAsLong(), POLL_NANOS));
      } catch (InterruptedException _) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The caller loops.
  private synchronized void pause(long nanos) throws InterruptedException {
    if (!submissions.isEmpty() || !commits.isEmpty()) {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    }
  }

  /** The conditions are a framework's code, so they run outside this lock. */
  private boolean hasTasks() {
    List<Submission> all = snapshot();
    if (all.stream().anyMatch(it -> it.isAwaited(System.nanoTime()))) {
      return true;
    }
    synchronized (this) {
      // A task that has ended since the copy was made may have started another.
      return !new HashSet<>(all).containsAll(submissions);
    }
  }

  private boolean hasCommits() {
    Map<Object, BooleanSupplier> all;
    synchronized (this) {
      all = Map.copyOf(commits);
    }
    all.forEach((commit, isOver) -> {
      if (isOver.getAsBoolean()) {
        endCommit(commit);
      }
    });
    return !all.isEmpty();
  }
}
