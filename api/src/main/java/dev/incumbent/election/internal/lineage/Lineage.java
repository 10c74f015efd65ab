package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.RememberedLeadership.Kind;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.spi.ForwardingLeadership;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
 *   <li>{@link #periodic} for a periodic task, and {@code renewed().enter()} around each execution.
 * </ul>
 *
 * <p>{@link #carry} does all this for a {@link Runnable}. The fence reports rejections itself.
 *
 * <p>Threads: immutable.
 */
public final class Lineage {
  public static final Lineage NONE = new Lineage(List.of(), Set.of(), null, false, null);

  /** Outermost first. Each is a {@link FencedLeadership} or a {@link RememberedLeadership}. */
  private final List<Leadership> leaderships;

  /** The steps that have led to this task since a commit; see {@link CommitCallbacks}. */
  final Set<Integer> chain;

  /** For one execution of a periodic task, the lineage with which that was scheduled. */
  private final @Nullable Lineage scheduled;

  /** It is or descends from a periodic execution that began after its leadership had ended. */
  final boolean isLeftOver;

  /** The periodic task that this one is, or descends from. */
  private final @Nullable PeriodicTask periodic;

  /** Restores the thread's earlier state. Close it once, on the same thread, in reverse order. */
  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  private Lineage(
      List<Leadership> leaderships,
      Set<Integer> chain,
      @Nullable Lineage scheduled,
      boolean isLeftOver,
      @Nullable PeriodicTask periodic) {
    this.leaderships = leaderships;
    this.chain = chain;
    this.scheduled = scheduled;
    this.periodic = periodic;
    this.isLeftOver = isLeftOver;
  }

  /** Returns a lineage with other leaderships, except those whose tasks have been detached. */
  Lineage transform(UnaryOperator<Stream<Leadership>> change) {
    List<Leadership> changed =
        change
            .apply(leaderships.stream())
            .map(it -> it instanceof RememberedLeadership ? it : ForwardingLeadership.unwrap(it))
            .filter(it -> it instanceof FencedLeadership || it instanceof RememberedLeadership)
            .distinct()
            .filter(it -> !tasks(it).isDetached())
            .toList();
    return new Lineage(changed, chain, null, isLeftOver, periodic);
  }

  Lineage withChain(Set<Integer> steps) {
    return new Lineage(leaderships, Set.copyOf(steps), null, isLeftOver, periodic);
  }

  /**
   * Returns the lineage of a task that the calling thread submits now: what the thread remembers,
   * and the leaderships that it runs under, unless it has opted out of them. {@link BeanCreation}
   * and {@link CommitCallbacks} make the exceptions.
   */
  public static Lineage capture() {
    return capture(LineageScope.innermost());
  }

  static Lineage capture(@Nullable LineageScope scope) {
    Lineage work = ofThread(scope == null ? NONE : scope.lineage);
    return work.isEmpty()
        ? NONE
        : CommitCallbacks.follow(BeanCreation.forget(work, BeanCreation.SINGLETONS, scope));
  }

  /** Adds the leaderships that the calling thread runs under to what it remembers. */
  static Lineage ofThread(Lineage remembered) {
    LeadershipFrame innermost = LeadershipFrame.innermost();
    if (innermost == null || FenceOptOut.coversThread()) {
      return remembered.isEmpty() ? NONE : remembered.transform(all -> all);
    }
    return remembered.transform(all -> Stream.concat(all, innermost.checked().stream()));
  }

  /**
   * Like {@link #capture}, but a thread that is no task and has not opted out also gets the
   * fallback.
   *
   * @param alone the fallback for a thread without any work, such as a timer's
   */
  public static Lineage captureOr(Lineage fallback, Supplier<Lineage> alone) {
    LineageScope scope = LineageScope.innermost();
    Lineage own = capture();
    if (scope != null && scope.isSet) {
      return own;
    } else if (!own.isEmpty()) {
      return own.with(fallback);
    }
    Lineage given = alone.get().with(NONE);
    return new Lineage(given.leaderships, given.chain, null, false, given.periodic);
  }

  /** Returns what the calling thread remembers, without the leaderships that it runs under. */
  public static Lineage current() {
    LineageScope scope = LineageScope.innermost();
    return scope == null ? NONE : scope.lineage;
  }

  /**
   * Returns what a write of the calling thread is checked against, besides its own leaderships:
   * what it remembers, or else the work that may have started its parallel stream.
   */
  public static Lineage ofWrite() {
    LineageScope scope = LineageScope.innermost();
    return scope != null && (scope.isSet || !scope.lineage.isEmpty())
        ? scope.lineage
        : ParallelStreams.findStarters();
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
    Supplier<Lineage> own = isPeriodic ? periodic(work)::renewed : CommitCallbacks.forRuns(this);
    return () -> LeadershipScope.runTask(own.get().enter(), work);
  }

  /**
   * Returns this lineage for a periodic task. One that schedules itself again keeps its history.
   */
  @SuppressWarnings("ReferenceEquality")
  public Lineage periodic(Object task) {
    return periodic != null && periodic.task == task
        ? this
        : new Lineage(leaderships, chain, scheduled, isLeftOver, new PeriodicTask(task));
  }

  /**
   * Whether a fence would reject the task, but may run its queries where they cannot write. A guess
   * may be an unrelated request, and a periodic task that has never written may refresh a cache.
   */
  public boolean mayOnlyQuery() {
    return isLost()
        && ((periodic != null && !periodic.hasWritten && !periodic.wasRejected)
            || leaderships.stream().filter(Lineage::rejectsTasks).allMatch(Lineage::isGuess));
  }

  /** Records a statement or call that is about to run, or be rejected. */
  public void noteStatement(BooleanSupplier isQuery) {
    if (periodic != null && !periodic.hasWritten && !isQuery.getAsBoolean()) {
      if (isLost()) {
        periodic.wasRejected = true;
      } else {
        periodic.hasWritten = true;
      }
    }
  }

  /** Records that the calling thread has work done under a leadership, which is taken to write. */
  public static void noteFencedWork() {
    current().noteStatement(() -> false);
  }

  private boolean isLost() {
    return leaderships.stream().anyMatch(Lineage::rejectsTasks);
  }

  private static boolean rejectsTasks(Leadership work) {
    // In this order, because a lock detaches its tasks before it ends.
    return work.remaining().isZero() && !isExempt(work) && !tasks(work).isDetached();
  }

  /** A task that {@link #bind} has wrapped. Discard its submission if it will never run. */
  public record QueuedTask(Submission submission, Runnable work) implements Runnable {
    @Override
    public void run() {
      LeadershipScope.runTask(submission.enter(), work);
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
    return transform(all -> Stream.concat(all, other.leaderships.stream()));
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
   * one. A lock or a job's run is never replaced, because its next holder is other work. A periodic
   * task has no exemption, because it would lead for ever.
   */
  public Lineage renewed() {
    Lineage now =
        transform(all -> all.map(RememberedLeadership::withoutExemption).map(Lineage::renew));
    boolean hasEnded = now.leaderships.stream().anyMatch(it -> it.remaining().isZero());
    if (periodic != null && !hasEnded) {
      periodic.wasRejected = false;
    }
    return new Lineage(now.leaderships, chain, this, hasEnded, periodic);
  }

  private static Leadership renew(Leadership work) {
    return isExempt(work) ? work : tasks(work).findReplacement(work).orElse(work);
  }

  /** Whether this is the result of {@link #renewed} for the same leaderships as the other's. */
  public boolean isRenewalOf(Lineage other) {
    return scheduled != null && scheduled.leaderships.equals(other.leaderships);
  }

  /**
   * Renews what the calling thread remembers, for as long as it runs under leaderships that it
   * enters now. An ended acquisition of the same lock is forgotten.
   */
  static Scope entering(List<Leadership> entered) {
    Lineage before = current();
    if (before.isEmpty()) {
      return () -> {};
    }
    return before
        .transform(all ->
            all.map(Lineage::renew)
                .filter(it -> entered.stream().noneMatch(own -> isSuperseded(it, own))))
        .enter();
  }

  private static boolean isSuperseded(Leadership remembered, Leadership entered) {
    return remembered.space().equals(entered.space())
        && remembered.token().value() < entered.token().value();
  }

  /** Makes this the calling thread's lineage, without a wait for it. */
  public Scope set() {
    return LineageScope.set(this);
  }

  /**
   * Makes the tasks of a lock or run ordinary code, because it has come to its own end in time, and
   * nothing will repeat it.
   */
  public static void detach(Leadership work) {
    NONE.transform(_ -> Stream.of(work)).leaderships.forEach(it -> tasks(it).detach());
  }

  /**
   * Throws unless a leadership of a lineage is valid or exempt, or its tasks have been detached.
   */
  public static void requireValid(Leadership work) {
    if (rejectsTasks(work)) {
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
    return leadership instanceof RememberedLeadership it && it.kind == Kind.GUESSED;
  }

  /** Whether the task follows from a commit of this leadership, which then must not reject it. */
  public static boolean isExempt(Leadership leadership) {
    return leadership instanceof RememberedLeadership it && it.kind == Kind.EXEMPT;
  }

  /** Returns the tasks of a leadership of a lineage. */
  public static StartedTasks tasks(Leadership leadership) {
    return leadership instanceof RememberedLeadership it
        ? it.tasks
        : ((FencedLeadership) leadership).tasks();
  }
}
