package dev.incumbent.jobs.internal.polling;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.internal.EndLog;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.runner.JobRunner;
import dev.incumbent.threads.internal.Daemon;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One campaign in a job's election. It ends after one attempt, or when it is withdrawn.
 *
 * <p>A candidate that is elected ahead only waits. It reads the job's row at the instant, like any
 * other leader, so J-1 to J-3 do not depend on when it was elected.
 *
 * <p>Threads: safe for use by any thread.
 *
 * <p>A leader without a slot resigns once no run has ended within its patience ({@link JobLoad}).
 * After a run with standbys has succeeded, it keeps the election for one more poll interval, so
 * that they leave without being elected in turn. That can delay a requested run or a shutdown by up
 * to 2 s.
 */
final class JobCandidate implements JobCampaign, LeaderTask {
  private enum Phase {
    WAITING,
    /** Leads, and waits for the instant or for a slot. */
    ELECTED,
    RUNNING,
    WITHDRAWN
  }

  private final JobRunner runner;
  private final JobLoad load;
  private final RunSlots slots;
  private final Kind kind;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
  private final Semaphore changes = new Semaphore(0);
  private final Candidacy candidacy;
  private final CompletableFuture<?> finished;
  private volatile long dueNanos;
  private volatile boolean hasLed;
  private volatile boolean isDrained;
  private volatile boolean foundOccupied;
  private volatile @Nullable Throwable error;

  /**
   * Starts the campaign.
   *
   * @param dueNanos when the run is due, by {@link System#nanoTime}
   */
  JobCandidate(
      JobRunner runner,
      JobSettings settings,
      JobLoad load,
      RunSlots slots,
      Kind kind,
      long dueNanos) {
    this.runner = runner;
    this.load = load;
    this.slots = slots;
    this.kind = kind;
    this.dueNanos = dueNanos;
    CampaignConfig config = kind == Kind.STANDBY ? runner.campaign() : runner.campaignIfVacant();
    Duration ttl = runner.longerTtl();
    candidacy =
        ttl.isZero()
            ? settings.coordinator().campaign(config, this)
            : settings.coordinator().campaign(config, this, ttl);
    finished =
        candidacy
            .finished()
            .handle((reason, thrown) -> {
              if (thrown != null) {
                error = thrown;
              } else if (!hasLed && phase.get() != Phase.WITHDRAWN) {
                if (kind != Kind.STANDBY && reason.isEmpty()) {
                  foundOccupied = true;
                } else {
                  error =
                      new IllegalStateException(
                          "The campaign ended early: " + reason.map(Enum::name).orElse("closed"));
                }
              }
              return true;
            })
            .toCompletableFuture();
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    EndLog.logIfUnclean(leadership, reason);
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    if (!phase.compareAndSet(Phase.WAITING, Phase.ELECTED)) {
      return;
    }
    hasLed = true;
    boolean hasSlot = false;
    try {
      hasSlot = kind == Kind.STANDBY ? slots.tryAcquire() : awaitInstantAndSlot(leadership);
      if (hasSlot && phase.compareAndSet(Phase.ELECTED, Phase.RUNNING)) {
        runner.lead(leadership);
        hasSlot = false;
        slots.release();
        runner.outlastStandbys(leadership, load.shortRun());
      }
    } catch (SQLException | RuntimeException e) {
      error = e;
      ServiceErrors.annotateError(leadership, e);
    } finally {
      if (hasSlot) {
        slots.release();
      }
      // After a hand-over the coordinator campaigns again.
      phase.updateAndGet(it -> it == Phase.WITHDRAWN ? it : Phase.WAITING);
      if (isDrained) {
        withdraw();
      }
    }
  }

  private boolean awaitInstantAndSlot(Leadership leadership) throws InterruptedException {
    var _ = leadership.stopSignal().asStage().thenRun(changes::release);
    while (!mustResign(leadership) && dueNanos - System.nanoTime() > 0) {
      boolean unusedChange = changes.tryAcquire(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return slots.acquire(() -> mustResign(leadership));
  }

  private boolean mustResign(Leadership leadership) {
    return phase.get() == Phase.WITHDRAWN || leadership.stopSignal().cause().isPresent();
  }

  @Override
  public void dueBy(long nanos) {
    if (nanos - dueNanos < 0) {
      dueNanos = nanos;
      changes.release();
    }
  }

  @Override
  public void withdraw() {
    Phase before = phase.getAndUpdate(it -> it == Phase.RUNNING ? it : Phase.WITHDRAWN);
    if (before == Phase.WAITING || before == Phase.ELECTED) {
      changes.release();
      // Closing waits for a claim that is under way.
      Daemon.start("incumbent-jobs-withdraw", candidacy::close);
    }
  }

  @Override
  public void drain() {
    isDrained = true;
    withdraw();
  }

  @Override
  public boolean isAhead() {
    return kind == Kind.AHEAD && (isCampaigning() || isElected());
  }

  @Override
  public boolean isCampaigning() {
    return !hasLed && phase.get() == Phase.WAITING && !finished.isDone();
  }

  @Override
  public boolean isElected() {
    return phase.get() == Phase.ELECTED;
  }

  @Override
  public boolean foundOccupied() {
    return foundOccupied;
  }

  /** It keeps the one that it started with, also if the job is rescheduled. */
  JobRunner runner() {
    return runner;
  }

  @Override
  public long dueNanos() {
    return dueNanos;
  }

  @Override
  public boolean isFinished() {
    return finished.isDone();
  }

  /** Completes normally when the campaign is over. */
  CompletableFuture<?> finished() {
    return finished;
  }

  @Override
  public @Nullable Throwable error() {
    return error;
  }
}
