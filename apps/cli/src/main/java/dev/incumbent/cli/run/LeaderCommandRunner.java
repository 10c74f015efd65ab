package dev.incumbent.cli.run;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.run.RunConfig.Repetition;
import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Observation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.OverdueWatch;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs a command only while leading: campaigns, waits to be elected, and maps the outcome to an
 * exit code. If another candidate's run can make this one unnecessary, it checks that first, and
 * again whenever a leadership ends.
 *
 * <p>{@link #run} blocks the calling thread. Signals arrive on the JVM's signal thread.
 */
public final class LeaderCommandRunner {
  private static final long RETRY_MILLIS = 200;
  private static final long LIMIT_MILLIS = 50;

  /** Its schedule's zone can change once, at the first read of the election. */
  private volatile RunConfig config;

  private final Function<ZoneId, RunConfig> inStoredZone;
  private final Coordinator coordinator;
  private final CompletedRuns runs;
  private final LeaderCommand job;
  private final WaitNotices notices;
  private final TurnLimit limit;
  private final Output output;

  /** The exit code. The first completion ends the wait. */
  private final CompletableFuture<Integer> end = new CompletableFuture<>();

  /**
   * @param inStoredZone returns the settings for the zone that the election has stored for {@code
   *     --at}
   * @param startNanos when the scheduler started this process, on {@code System.nanoTime}
   */
  public LeaderCommandRunner(
      RunConfig config,
      Function<ZoneId, RunConfig> inStoredZone,
      Coordinator coordinator,
      String coordinatorUri,
      Output output,
      long startNanos) {
    this(config, inStoredZone, coordinator, coordinatorUri, output, startNanos, Optional.empty());
  }

  /**
   * @param cron present for one turn of {@code run --cron}
   */
  LeaderCommandRunner(
      RunConfig config,
      Function<ZoneId, RunConfig> inStoredZone,
      Coordinator coordinator,
      String coordinatorUri,
      Output output,
      long startNanos,
      Optional<CronCursor> cron) {
    this.config = config;
    this.inStoredZone = inStoredZone;
    this.coordinator = coordinator;
    Repetition repetition = config.repetition();
    this.runs =
        new CompletedRuns(coordinator.elections(), config.election(), repetition, startNanos, cron);
    this.job = new LeaderCommand(config, coordinatorUri, runs, output, this::settled);
    this.notices = new WaitNotices(config, coordinator, job, output, new WaitListener());
    this.limit = new TurnLimit(config, coordinator, output);
    this.output = output;
  }

  /**
   * Campaigns and runs the command until it exits, a wait times out, or a signal ends the wait.
   *
   * @return the exit code; if {@link #mustNotRelease} is true, the caller must exit immediately
   *     without closing anything
   */
  public int run() throws InterruptedException {
    Signals.install(this::onSignal);
    return takeTurn();
  }

  /** As {@link #run}, for a caller that passes the signals to {@link #onSignal}. */
  int takeTurn() throws InterruptedException {
    config.fences().reset();
    notices.begin();
    try {
      Optional<Integer> settled =
          config.repetition().isLimited() ? checkSettled() : Optional.empty();
      return settled.isPresent() ? settled.get() : campaign();
    } finally {
      notices.close();
    }
  }

  /** Reads the election, with retries. Returns an exit code if there is no need to campaign. */
  private Optional<Integer> checkSettled() throws InterruptedException {
    while (true) {
      CompletableFuture<Optional<ElectionView>> view = runs.readElection();
      await(CompletableFuture.anyOf(view.exceptionally(_ -> Optional.empty()), end));
      if (end.isDone()) {
        return Optional.of(await(end));
      }
      try {
        view.join().ifPresent(this::followStoredZone);
        runs.begin(view.join());
        Optional<CompletedRuns.Settled> why = runs.findSettled(view.join());
        why.ifPresent(notices::settled);
        return why.map(CompletedRuns.Settled::exitCode);
      } catch (CompletionException e) {
        if (e.getCause() instanceof IncumbentException refused
            && refused.code() == FailureCode.REJECTED) {
          throw refused;
        }
        requirePatience(end);
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  /** Otherwise hosts in two zones would each start a period of their own. */
  private void followStoredZone(ElectionView view) {
    Optional<JobSchedule.Anchor> stored =
        JobRecord.statusOf(view).schedule().flatMap(JobSchedule::anchor);
    config = stored.map(it -> inStoredZone.apply(it.zone())).orElse(config);
    runs.follow(config.repetition());
  }

  private int campaign() throws InterruptedException {
    Candidacy candidacy = coordinator.campaign(config.campaign(), job);
    ScheduledExecutorService timer = Daemon.timer(task -> Daemon.thread("incumbent-overdue", task));
    Optional<OverdueWatch> overdue =
        config
            .repetition()
            .schedule()
            .filter(it -> it.cron().isEmpty())
            .map(it -> new OverdueWatch(coordinator, config.election(), it, timer, output::warn));
    overdue.ifPresent(OverdueWatch::check);
    Observation watching = coordinator.elections().observe(List.of(config.election()), notices);
    try {
      var _ =
          candidacy
              .finished()
              .whenComplete((_, failure) -> {
                if (job.isCancelled()) {
                  // A late grant is released unused. The reason for leaving sets the exit code.
                  return;
                }
                if (failure == null) {
                  end.complete(job.outcome().map(this::exitCode).orElse(ExitCode.LEADERSHIP_LOST));
                } else {
                  end.completeExceptionally(failure);
                }
              });
      var unusedToo = job.over().thenAccept(code -> end.complete(code));
      return await(end);
    } finally {
      overdue.ifPresent(OverdueWatch::close);
      timer.shutdownNow();
      if (!mustNotRelease()) {
        candidacy.close();
      }
      watching.close();
    }
  }

  /**
   * Whether part of the command may still be running, so that the lease must expire instead of
   * being released (S-5).
   */
  public boolean mustNotRelease() {
    return job.outcome().map(o -> !o.groupEmpty()).orElse(false);
  }

  /** Whether this process ran the command, and the run did not succeed. */
  boolean hasFailed() {
    return job.hasFailed();
  }

  /** Waits for a future, and enforces {@code --wait} until this process first leads. */
  private <T> T await(CompletableFuture<T> awaited) throws InterruptedException {
    try {
      while (config.patience().turn().isPresent() && !job.hasTurn() && job.outcome().isEmpty()) {
        try {
          return awaited.get(LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          requirePatience(awaited);
        }
      }
      return awaited.get();
    } catch (ExecutionException e) {
      // Unwrapped, because --cron catches it and tries again.
      throw e.getCause() instanceof CommandFailedException failed
          ? failed
          : new CompletionException(e.getCause());
    }
  }

  private void requirePatience(CompletableFuture<?> awaited) throws InterruptedException {
    if (config.patience().turn().isPresent()
        && limit.isReached()
        && !awaited.isDone()
        && job.outcome().isEmpty()
        && job.cancelWait()) {
      Failure notElected = waitTimedOut(config.patience().turn().orElseThrow());
      throw config.fences().findFailure().orElse(CommandFailedException.of(notElected));
    }
  }

  /** Reports "not elected" only if a coordinator was available, and an outage otherwise. */
  private Failure waitTimedOut(Duration patience) {
    CoordinatorHealth health = coordinator.health();
    String what =
        "'" + config.election() + "' was not run: not elected within " + JobSchedule.text(patience);
    return switch (health.state()) {
      case AVAILABLE -> Failure.of(FailureCode.NOT_FOUND, what + limit.obstacle());
      case DEGRADED -> Failure.of(FailureCode.NO_QUORUM, what + ": " + health.why());
      case UNREACHABLE, CLOSED -> Failure.of(FailureCode.UNAVAILABLE, what + ": " + health.why());
    };
  }

  private int exitCode(LeaderCommand.Outcome outcome) {
    return outcome.lost() && config.exitOnLoss() ? ExitCode.LEADERSHIP_LOST : outcome.exitCode();
  }

  void onSignal(ForwardedSignal signal) {
    boolean waiting = !job.forward(signal);
    if (waiting && signal == ForwardedSignal.HUP && Signals.ignoresHangup(config)) {
      output.note(Signals.HANGUP_IGNORED);
    } else if (waiting) {
      end.complete(signal.exitCode());
    }
  }

  private void settled(CompletedRuns.Settled why) {
    notices.settled(why);
  }

  private final class WaitListener implements WaitNotices.Listener {
    @Override
    public void vacant() {
      if (config.repetition().isLimited() && !job.hasTurn()) {
        var _ = runs.readElection().thenApply(runs::findSettled).thenAccept(this::cancelWait);
      }
    }

    private void cancelWait(Optional<CompletedRuns.Settled> why) {
      // A process that ran the command itself exits with the command's exit code.
      boolean ran = job.outcome().filter(it -> !it.lost()).isPresent();
      if (why.isPresent() && !ran && job.cancelWait()) {
        notices.settled(why.get());
        end.complete(why.get().exitCode());
      }
    }

    @Override
    public void gaveUp(CommandFailedException why) {
      if (job.cancelWait()) {
        end.completeExceptionally(why);
      }
    }
  }
}
