package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job's code on its own thread, so that the leader can give up on code that hangs. A thread
 * that is left behind has a leadership that has ended, and the fence rejects its writes (J-2). Its
 * connections are closed, so that it keeps no locks.
 */
final class JobAttempt {

  /** A database that does not answer must not delay the result. Closing continues afterwards. */
  private static final Duration ABORT_WAIT = Duration.ofSeconds(1);

  private static final long START_RETRY_MILLIS = 200;

  enum Ending {
    RETURNED,
    /** The code returned after it had learned that it must stop. */
    RETURNED_EARLY,
    THREW,
    TIMED_OUT,
    /** By a shutdown, a cancellation or the end of the leadership. */
    STOPPED
  }

  private final AttemptState run;
  private final Thread thread;
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable Throwable error;

  /** Taken by the code as it starts, or else by {@link #preventStart}. */
  private final AtomicBoolean isStartDecided = new AtomicBoolean();

  private volatile boolean hasStoppedAtSignal;

  JobAttempt(AttemptState run, JobTask task, @Nullable ClassLoader classLoader) {
    this.run = run;
    thread = Daemon.thread("incumbent-job-" + run.record().job(), () -> execute(task));
    thread.setContextClassLoader(classLoader);
  }

  private void execute(JobTask task) {
    // After a shortage of threads, this one can start late, and before the signal's callback.
    if (run.peekSignal().cause().filter(JobAttempt::endsAttempt).isPresent()
        || ending.isDone()
        || isStartDecided.getAndSet(true)) {
      end(Ending.STOPPED);
      return;
    }
    try {
      end(
          CurrentLeadership.call(
              run.leadership(),
              () -> {
                task.run(JobRun.of(run));
                hasStoppedAtSignal = run.hasReadStop();
                return run.hasSeenStop() ? Ending.RETURNED_EARLY : Ending.RETURNED;
              }));
    } catch (Throwable t) {
      error = t;
      // Once the attempt is given up, any other exception can be the interrupt's, in mid-step.
      hasStoppedAtSignal = run.hasThrownStop() || (run.hasReadStop() && !ending.isDone());
      end(run.isStopping() ? Ending.STOPPED : Ending.THREW);
    }
  }

  /** A planned hand-over waits for the attempt. */
  private static boolean endsAttempt(StopSignal.Cause cause) {
    return cause != StopSignal.Cause.HANDOVER;
  }

  /** The first ending counts: code that returns after it was cancelled has not succeeded. */
  private void end(Ending how) {
    if (ending.complete(how)) {
      ended.countDown();
    }
  }

  /** Starts the code, and waits until it ends or has to be cancelled. */
  Ending run(Optional<Duration> timeout) throws InterruptedException {
    var _ =
        run.peekSignal()
            .asStage()
            .thenAccept(cause -> {
              if (endsAttempt(cause)) {
                end(Ending.STOPPED);
              }
            });
    LeaderConnections connections = LeaderConnections.track(run.leadership());
    long endNanos = System.nanoTime() + timeout.map(Duration::toNanos).orElse(Long.MAX_VALUE);
    while (!ThreadStarts.tries(thread::start) && endNanos - System.nanoTime() > 0) {
      // A shortage of threads delays the attempt instead of failing it.
      if (ended.await(START_RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
        break;
      }
    }
    if (!ended.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      end(Ending.TIMED_OUT);
    }
    Ending how = ending.join();
    if (how == Ending.TIMED_OUT || how == Ending.STOPPED) {
      giveUp(connections);
    } else {
      thread.join(JobSettings.CANCEL_GRACE.toMillis());
    }
    return how;
  }

  /** An interrupt does not end a statement. The code can still clean up during the grace period. */
  private void giveUp(LeaderConnections connections) throws InterruptedException {
    run.cancel();
    thread.interrupt();
    Thread _ = inBackground(connections::cancelStatements);
    try {
      thread.join(JobSettings.CANCEL_GRACE.toMillis());
    } finally {
      inBackground(connections::abort).join(ABORT_WAIT.toMillis());
    }
  }

  private Thread inBackground(Runnable work) {
    Thread background = Daemon.thread("incumbent-job-cancel-" + run.record().job(), work);
    if (!ThreadStarts.tries(background::start)) {
      work.run();
    }
    return background;
  }

  void stop() {
    end(Ending.STOPPED);
  }

  /**
   * Returns whether the code has not started. It then never will. Call it once, after the ending.
   */
  boolean preventStart() {
    return !isStartDecided.getAndSet(true);
  }

  /** Whether the code has ended because it read its stop signal. */
  boolean hasStoppedAtSignal() {
    return hasStoppedAtSignal;
  }

  boolean isOf(RunRecord stored) {
    return stored.number() == run.record().number() && stored.token() == run.record().token();
  }

  boolean isAlive() {
    return thread.isAlive();
  }

  @Nullable Throwable error() {
    return error;
  }
}
