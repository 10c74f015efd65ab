package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipScope.Body;
import dev.incumbent.election.internal.lineage.RememberedLeadership.Kind;
import dev.incumbent.spi.internal.Causes;
import dev.incumbent.threads.internal.Daemon;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the work that may have started the parallel stream of a pool's thread (S-3). Nothing of
 * Incumbent runs when a stream forks, so this reads the stacks of the threads that run work.
 *
 * <p>Work counts while its thread is in a parallel stream. A stream throws at its first failure,
 * while other elements still run. So lost work that a check has seen there also counts until the
 * pool is quiescent. Work that ends with a valid lease never causes a rejection, because the
 * element may belong to an unrelated request.
 *
 * <p>Threads: thread-safe.
 */
public final class ParallelStreams {
  /** Together a minute, which a pause of the process does not use up. */
  private static final int MAX_POLLS = 3_000;

  private static final long POLL_MILLIS = 20;

  /** Above this, the stack of each valid work is read less often: in all once a millisecond. */
  private static final int ALWAYS_READ = 16;

  private static final ScheduledExecutorService TIMER =
      Daemon.timer(work -> Daemon.isolated("incumbent-streams", work));

  private static final Set<RunningWork> ALL = ConcurrentHashMap.newKeySet();
  private static final ThreadLocal<@Nullable RunningWork> INNERMOST = new ThreadLocal<>();

  private ParallelStreams() {}

  /**
   * Runs work whose streams belong to the calling thread's present leaderships. Its frame marks the
   * start of the work on the stack.
   */
  static <T extends @Nullable Object, E extends Throwable> T runMarked(Body<T, E> body) throws E {
    RunningWork work = new RunningWork(INNERMOST.get());
    INNERMOST.set(work);
    if (!work.lineage.isEmpty()) {
      ALL.add(work);
    }
    try {
      return body.run();
    } catch (Throwable failure) {
      work.threw(failure);
      throw failure;
    } finally {
      work.end();
      if (work.outer == null) {
        INNERMOST.remove();
      } else {
        INNERMOST.set(work.outer);
      }
    }
  }

  /** A fence has rejected the calling thread, which is about to leave its stream, if any. */
  public static void noteRejection() {
    for (RunningWork work = INNERMOST.get(); work != null; work = work.outer) {
      var _ = !work.lineage.isEmpty() && work.counts();
    }
  }

  /** Returns what may have started the calling thread's stream. Cheap outside a pool. */
  static Lineage findStarters() {
    ForkJoinPool pool = ForkJoinTask.getPool();
    Thread thread = Thread.currentThread();
    if (pool == null || ALL.isEmpty() || !isInStream(thread.getStackTrace(), 0)) {
      return Lineage.NONE;
    }
    return Lineage.NONE.transform(_ ->
        ALL.stream()
            .filter(it -> it.pool.equals(pool) && !it.thread.equals(thread) && it.counts())
            .flatMap(it -> it.guesses().stream()));
  }

  /**
   * Whether a stream and a fork-join task call each other, as only in a parallel stream.
   *
   * @param depth how many marks precede the part of the stack that counts; 0 for all of it
   */
  private static boolean isInStream(StackTraceElement[] stack, int depth) {
    int marks = 0;
    for (int i = stack.length - 1; i > 0; i--) {
      String caller = stack[i].getClassName();
      String callee = stack[i - 1].getClassName();
      if (caller.equals(ParallelStreams.class.getName())
          && stack[i].getMethodName().equals("runMarked")) {
        marks++;
      } else if ((depth == 0 || marks == depth)
          && (isStreamAndTask(caller, callee) || isStreamAndTask(callee, caller))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isStreamAndTask(String stream, String task) {
    return stream.startsWith("java.util.stream.")
        && (task.equals(ForkJoinTask.class.getName())
            || task.equals("java.util.concurrent.CountedCompleter"));
  }

  /** One call of {@link #runMarked}. */
  private static final class RunningWork {
    final Thread thread = Thread.currentThread();
    final Lineage lineage = findWork();
    final ForkJoinPool pool =
        ForkJoinTask.inForkJoinPool() ? ForkJoinTask.getPool() : ForkJoinPool.commonPool();
    final @Nullable RunningWork outer;
    private final int depth;
    private volatile long nextReadNanos = System.nanoTime();

    // Changed under this lock.
    private List<Leadership> guesses = List.of();
    private int pollsLeft; // Positive while elements may outlast the stream in which it was seen.
    private @Nullable Submission elements; // Present once its stream has thrown.
    private boolean hasEnded;
    private boolean hasEndedInTime;

    RunningWork(@Nullable RunningWork outer) {
      this.outer = outer;
      this.depth = outer == null ? 1 : outer.depth + 1;
    }

    /**
     * A former leader's periodic task would cause the rejection of other streams for ever. One that
     * may still query can find work, so it counts from its first rejected write, for one execution.
     */
    private static Lineage findWork() {
      Lineage work = Lineage.ofThread(Lineage.current());
      return work.transform(all ->
          all.filter(it -> !Lineage.isExempt(it))
              .filter(it -> !work.isLeftOver || work.mayOnlyQuery() || !it.remaining().isZero()));
    }

    boolean counts() {
      if (lineage.isLeftOver && lineage.mayOnlyQuery()) {
        return false;
      }
      boolean isDue = ALL.size() <= ALWAYS_READ || System.nanoTime() - nextReadNanos >= 0;
      boolean isThere = (isDue || isLost()) && isInStream(thread.getStackTrace(), depth);
      if (isDue && !isThere) {
        nextReadNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ALL.size());
      }
      synchronized (this) {
        // After its end, the stack is that of the thread's next work.
        if (isThere && !hasEnded) {
          seen();
          return true;
        }
        return pollsLeft > 0 && !hasEndedInTime && isLost();
      }
    }

    private boolean isLost() {
      return lineage.leaderships().stream()
          .anyMatch(it -> it.remaining().isZero() && !Lineage.tasks(it).isDetached());
    }

    private synchronized void seen() {
      if (pollsLeft == 0) {
        var _ = TIMER.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
      pollsLeft = MAX_POLLS;
    }

    private synchronized void poll() {
      pollsLeft = (hasEndedInTime && elements == null) || pool.isQuiescent() ? 0 : pollsLeft - 1;
      if (pollsLeft > 0) {
        var _ = TIMER.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
      } else if (hasEnded) {
        forget();
      }
    }

    /** If its own stream has thrown it, an orderly end awaits the elements that still run. */
    void threw(Throwable failure) {
      if (!lineage.isEmpty()
          && Causes.chain(failure).stream().anyMatch(it -> isInStream(it.getStackTrace(), 0))
          && !isInStream(thread.getStackTrace(), 0)) {
        synchronized (this) {
          elements = lineage.submit();
          seen();
        }
      }
    }

    synchronized void end() {
      hasEnded = true;
      hasEndedInTime = pollsLeft == 0 || !isLost();
      if (hasEndedInTime) {
        forget();
      }
    }

    private void forget() {
      guesses.forEach(it -> Lineage.tasks(it).detach());
      if (elements != null && pollsLeft == 0) {
        elements.discard();
      }
      ALL.remove(this);
    }

    synchronized List<Leadership> guesses() {
      if (guesses.isEmpty() && !hasEndedInTime) {
        guesses =
            lineage.leaderships().stream()
                .<Leadership>map(it -> new RememberedLeadership(Kind.GUESSED, it))
                .toList();
      }
      return guesses;
    }
  }
}
