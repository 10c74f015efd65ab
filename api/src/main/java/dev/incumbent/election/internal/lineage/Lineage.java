package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.ParallelStreams.Guess;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.spi.ForwardingLeadership;
import java.util.List;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaderships of the work that started a task (S-3). The task does not run under them: it only
 * remembers them, and a fence checks its commits against those that still apply.
 *
 * <p>A framework calls {@link #capture} on the thread that submits a task, and then:
 *
 * <ul>
 *   <li>{@link #submit} for a task that is queued to run once, as soon as possible;
 *   <li>{@link #enter} around a delayed task, or around each step of a pipeline or coroutine;
 *   <li>{@code renewed().enter()} around each execution of a periodic task.
 * </ul>
 *
 * <p>{@link #carry} does all this for a {@link Runnable}. The fence reports rejections itself.
 *
 * <p>Threads: immutable.
 */
public final class Lineage {
  public static final Lineage NONE = new Lineage(List.of());

  private static final ThreadLocal<@Nullable Lineage> CURRENT = new ThreadLocal<>();

  /** Outermost first. Each is a {@link FencedLeadership} or a {@link Guess}. */
  private final List<Leadership> leaderships;

  /** Restores the thread's earlier state. Close it once, on the same thread, in reverse order. */
  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  private Lineage(List<Leadership> leaderships) {
    this.leaderships = leaderships;
  }

  static Lineage of(Stream<Leadership> all) {
    return new Lineage(
        all.map(it -> it instanceof Guess ? it : ForwardingLeadership.unwrap(it))
            .filter(it -> it instanceof FencedLeadership || it instanceof Guess)
            .distinct()
            .filter(it -> !tasks(it).isDetached())
            .toList());
  }

  /**
   * Returns the lineage of a task that the calling thread submits now: what the thread remembers,
   * and the leaderships that it runs under, unless it has opted out of them.
   */
  public static Lineage capture() {
    LeadershipFrame innermost = LeadershipFrame.innermost();
    Lineage remembered = current();
    if (innermost == null || FenceOptOut.coversThread()) {
      return remembered.isEmpty() ? NONE : of(remembered.leaderships.stream());
    }
    return of(Stream.concat(remembered.leaderships.stream(), innermost.checked().stream()));
  }

  /**
   * Like {@link #capture}, but a thread that is no task and has not opted out gets the fallback.
   */
  public static Lineage captureOr(Lineage fallback) {
    return CURRENT.get() == null ? fallback : capture();
  }

  /** Returns what the calling thread remembers, without the leaderships that it runs under. */
  public static Lineage current() {
    Lineage current = CURRENT.get();
    return current == null ? NONE : current;
  }

  /**
   * Returns what a write of the calling thread is checked against, besides its own leaderships:
   * what it remembers, or else the work that may have started its parallel stream.
   */
  public static Lineage ofWrite() {
    Lineage current = CURRENT.get();
    return current == null ? ParallelStreams.findStarters() : current;
  }

  /**
   * Returns a task that remembers the calling thread's work wherever it runs, or {@code work}
   * itself if there is none. It recognizes a {@link Future} that is cancelled, a {@link Delayed}
   * task, and a periodic {@link RunnableScheduledFuture}.
   */
  public static Runnable carry(Runnable work) {
    return capture().bind(work);
  }

  /** Like {@link #carry}, for this lineage. Only a task that is queued is a {@link QueuedTask}. */
  public Runnable bind(Runnable work) {
    if (isEmpty()) {
      return work;
    }
    if (work instanceof Delayed) {
      return bindScheduled(work, work instanceof RunnableScheduledFuture<?> it && it.isPeriodic());
    }
    QueuedTask task = new QueuedTask(submit(), work);
    if (work instanceof Future<?> future) {
      task.submission().discardWhen(future::isCancelled);
    }
    return task;
  }

  /** Submits a {@linkplain #bind bound} task, and discards it if the executor rejects it. */
  public void execute(Executor executor, Runnable work) {
    Runnable bound = bind(work);
    try {
      executor.execute(bound);
    } catch (RuntimeException | Error e) {
      if (bound instanceof QueuedTask task) {
        task.submission().discard();
      }
      throw e;
    }
  }

  /** Like {@link #bind}, for a task that is due later, and is awaited only while it runs. */
  public Runnable bindScheduled(Runnable work, boolean isPeriodic) {
    if (isEmpty()) {
      return work;
    }
    return () -> {
      Scope scope = (isPeriodic ? renewed() : this).enter();
      try (scope) {
        work.run();
      }
    };
  }

  /** A task that {@link #bind} has wrapped. Discard its submission if it will never run. */
  public record QueuedTask(Submission submission, Runnable work) implements Runnable {
    @Override
    public void run() {
      Scope scope = submission.enter();
      try (scope) {
        work.run();
      }
    }
  }

  public boolean isEmpty() {
    return leaderships.isEmpty();
  }

  /** Returns the leaderships, outermost first. */
  public List<Leadership> leaderships() {
    return leaderships;
  }

  /** Returns the union, without the leaderships whose tasks have been detached. */
  public Lineage with(Lineage other) {
    return of(Stream.concat(leaderships.stream(), other.leaderships.stream()));
  }

  /** Registers a queued task, which an orderly end of the work awaits from now on. */
  public Submission submit() {
    return new Submission(this);
  }

  /** Lets the calling thread remember exactly this lineage. It is awaited until the scope ends. */
  public Scope enter() {
    return isEmpty() ? set() : submit().enter();
  }

  /**
   * Replaces each ended leadership with this replica's current one of that election, if there is
   * one. A lock or a job's run is never replaced, because its next holder is other work.
   */
  public Lineage renewed() {
    return of(leaderships.stream().map(it -> tasks(it).findReplacement(it).orElse(it)));
  }

  /**
   * Renews what the calling thread remembers, for as long as it runs under leaderships that it
   * enters now. An ended acquisition of the same lock is forgotten.
   */
  public static Scope entering(List<Leadership> entered) {
    Lineage before = current();
    if (before.isEmpty()) {
      return () -> {};
    }
    return of(before.renewed().leaderships.stream()
            .filter(it -> entered.stream().noneMatch(own -> isSuperseded(it, own))))
        .enter();
  }

  private static boolean isSuperseded(Leadership remembered, Leadership entered) {
    return remembered.space().equals(entered.space())
        && remembered.token().value() < entered.token().value();
  }

  /** Makes this the calling thread's lineage, without a wait for it. */
  public Scope set() {
    Lineage before = CURRENT.get();
    CURRENT.set(this);
    return before == null ? CURRENT::remove : () -> CURRENT.set(before);
  }

  /**
   * Makes the tasks of a lock or run ordinary code, because it has come to its own end in time, and
   * nothing will repeat it.
   */
  public static void detach(Leadership work) {
    of(Stream.of(work)).leaderships.forEach(it -> tasks(it).detach());
  }

  /** Throws unless a leadership of a lineage is valid, or its tasks have been detached. */
  public static void requireValid(Leadership work) {
    // In this order, because a lock detaches its tasks before it ends.
    if (work.remaining().isZero() && !tasks(work).isDetached()) {
      String message = work + " is no longer valid";
      Failure lost = new Failure(FailureCode.LEADERSHIP_LOST, message, "" + work.token(), "");
      throw rejected(work, lost.toException());
    }
  }

  /** Reports the rejection of a task, and returns it with the work's name and the remedy. */
  public static IncumbentException rejected(Leadership work, IncumbentException rejection) {
    Failure cause = rejection.failure();
    String message = cause.message() + ". " + tasks(work).rejected();
    return new Failure(cause.code(), message, cause.value(), cause.allowed()).toException();
  }

  /** Whether the thread's parallel stream may also be unrelated to this leadership of a lineage. */
  public static boolean isGuess(Leadership leadership) {
    return leadership instanceof Guess;
  }

  /** Returns the tasks of a leadership of a lineage. */
  public static StartedTasks tasks(Leadership leadership) {
    return leadership instanceof Guess guess
        ? guess.tasks
        : ((FencedLeadership) leadership).tasks();
  }
}
