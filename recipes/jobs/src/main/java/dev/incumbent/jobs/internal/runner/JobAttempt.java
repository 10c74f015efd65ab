package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job's code so that another thread can give it up if it hangs. A thread that is left behind
 * has a leadership that has ended, and the fence rejects its writes (J-2). Its connections are
 * closed, so that it keeps no locks.
 */
public final class JobAttempt {

  /** A database that does not answer must not delay the result. Closing continues afterwards. */
  private static final Duration ABORT_WAIT = Duration.ofSeconds(1);

  private static final long START_RETRY_MILLIS = 200;

  private static final ScheduledExecutorService TIMER =
      Daemon.timer(work -> Daemon.isolated("incumbent-job-timeouts", work));

  public enum Ending {
    RETURNED,
    /** The code returned after it had learned that it must stop. */
    RETURNED_EARLY,
    THREW,
    TIMED_OUT,
    /** By a shutdown, a cancellation or the end of the leadership. */
    STOPPED;

    boolean isGivenUp() {
      return this == TIMED_OUT || this == STOPPED;
    }
  }

  private final AttemptState run;
  private final JobTask task;
  private final @Nullable ClassLoader classLoader;
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable Throwable error;

  /** Taken by the code as it starts, or else by {@link #preventStart}. */
  private final AtomicBoolean isStartDecided = new AtomicBoolean();

  private volatile boolean hasStoppedAtSignal;

  /** The thread that is in the code. Guarded by this, so that no interrupt hits its next work. */
  private @Nullable Thread thread;

  public JobAttempt(AttemptState run, JobTask task, @Nullable ClassLoader classLoader) {
    this.run = run;
    this.task = task;
    this.classLoader = classLoader;
  }

  private void occupyThread() {
    Thread.currentThread().setContextClassLoader(classLoader);
    setThread(Thread.currentThread());
    try {
      execute();
    } finally {
      setThread(null);
      var _ = Thread.interrupted();
    }
  }

  private synchronized void setThread(@Nullable Thread value) {
    thread = value;
    notifyAll();
  }

  private synchronized void awaitExit() throws InterruptedException {
    long endNanos = System.nanoTime() + JobSettings.CANCEL_GRACE.toNanos();
    while (thread != null && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  private void execute() {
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

  private void followSignal() {
    var _ =
        run.peekSignal()
            .asStage()
            .thenAccept(cause -> {
              if (endsAttempt(cause)) {
                end(Ending.STOPPED);
              }
            });
  }

  /**
   * Runs the code on the calling thread, which then passes on the ending. If the code has to be
   * cancelled, a new thread does both that and the rest.
   */
  public void runHere(Optional<Duration> timeout, Consumer<Ending> then) {
    followSignal();
    LeaderConnections connections = LeaderConnections.trackAll(run.leadership());
    Optional<Future<?>> timer =
        timeout.map(it ->
            TIMER.schedule(() -> end(Ending.TIMED_OUT), it.toMillis(), TimeUnit.MILLISECONDS));
    Runnable cancel =
        () -> {
          try {
            giveUp(connections);
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          } finally {
            then.accept(ending.join());
          }
        };
    var _ =
        ending.thenAccept(how -> {
          timer.ifPresent(it -> it.cancel(false));
          if (how.isGivenUp()) {
            Daemon.start("incumbent-job-cancel-" + run.record().job(), cancel);
          }
        });
    occupyThread();
    if (!ending.join().isGivenUp()) {
      then.accept(ending.join());
    }
  }

  /** Starts the code on a new thread, and waits until it ends or has to be cancelled. */
  Ending run(Optional<Duration> timeout) throws InterruptedException {
    followSignal();
    Thread own = Daemon.thread("incumbent-job-" + run.record().job(), this::occupyThread);
    LeaderConnections connections = LeaderConnections.track(run.leadership());
    long endNanos = System.nanoTime() + timeout.map(Duration::toNanos).orElse(Long.MAX_VALUE);
    while (!ThreadStarts.tries(own::start) && endNanos - System.nanoTime() > 0) {
      // A shortage of threads delays the attempt instead of failing it.
      if (ended.await(START_RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
        break;
      }
    }
    if (!ended.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      end(Ending.TIMED_OUT);
    }
    Ending how = ending.join();
    if (how.isGivenUp()) {
      giveUp(connections);
    } else {
      awaitExit();
    }
    return how;
  }

  /** An interrupt does not end a statement. The code can still clean up during the grace period. */
  private void giveUp(LeaderConnections connections) throws InterruptedException {
    run.cancel();
    synchronized (this) {
      Optional.ofNullable(thread).ifPresent(Thread::interrupt);
    }
    Thread _ = inBackground(connections::cancelStatements);
    try {
      awaitExit();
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

  public void stop() {
    end(Ending.STOPPED);
  }

  /**
   * Returns whether the code has not started. It then never will. Call it once, after the ending.
   */
  boolean preventStart() {
    return !isStartDecided.getAndSet(true);
  }

  /** Why an attempt has not succeeded, if it has not. */
  public record Cause(End end, String why) {}

  /** Call it once, after the ending. */
  public Cause explain(RemoteWorker worker, JobOptions options, boolean shuttingDown) {
    String runner = run.record().runner();
    Ending how = ending.join();
    if (how != Ending.TIMED_OUT && worker.findDeclined().orElseGet(this::preventStart)) {
      return new Cause(End.NOT_STARTED, "The attempt on " + runner + " did not start.");
    }
    End stop =
        worker.findStoppedAtSignal().orElse(hasStoppedAtSignal)
            ? End.STOPPED_AT_SIGNAL
            : End.CUT_SHORT;
    return switch (how) {
      case RETURNED ->
          new Cause(End.FAILED, "The job returned, but its transaction did not commit.");
      case THREW ->
          new Cause(
              RemoteWorker.isInterruption(error) ? stop : End.FAILED, JobReporter.describe(error));
      case TIMED_OUT -> {
        Duration timeout = options.timeout().orElseThrow();
        yield new Cause(End.TIMED_OUT, JobCodec.TIMED_OUT + timeout + ".");
      }
      case STOPPED, RETURNED_EARLY -> {
        String by = shuttingDown ? "a shutdown" : "the end of its leadership";
        String why = "The attempt on " + runner + " was stopped by " + by + ".";
        yield new Cause(stop, worker.findLoss().orElse(why));
      }
    };
  }

  boolean isOf(RunRecord stored) {
    return stored.number() == run.record().number() && stored.token() == run.record().token();
  }

  public synchronized boolean isAlive() {
    return thread != null;
  }

  public @Nullable Throwable error() {
    return error;
  }
}
