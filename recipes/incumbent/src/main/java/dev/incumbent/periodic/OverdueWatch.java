package dev.incumbent.periodic;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.CoordinatorWiring;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports an overdue job in the log, once, and in the client's health until a run succeeds. It
 * reads the election when the job would become overdue, and then every {@value #RECHECK_SECONDS} s.
 *
 * <p>Threads: safe for use by any thread; nothing blocks.
 */
public final class OverdueWatch implements AutoCloseable {
  private static final long RECHECK_SECONDS = 10;
  private static final long MIN_WAIT_MILLIS = 500;

  /** Bounds the effect of a wall clock that is set, or of a machine that is suspended. */
  private static final long MAX_WAIT_MILLIS = 600_000;

  private final Coordinator coordinator;
  private final ElectionName election;
  private final JobSchedule schedule;
  private final ScheduledExecutorService timer;
  private final Consumer<String> log;
  private final Instant created = Instant.now();
  private @Nullable ScheduledFuture<?> next;
  private long checks;
  private boolean overdue;
  private boolean closed;

  public OverdueWatch(
      Coordinator coordinator,
      ElectionName election,
      JobSchedule schedule,
      ScheduledExecutorService timer,
      Consumer<String> log) {
    this.coordinator = coordinator;
    this.election = election;
    this.schedule = schedule;
    this.timer = timer;
    this.log = log;
  }

  /** Reads the election now, and again whenever that is needed. */
  public void check() {
    long number = nextCheck();
    var _ =
        coordinator
            .elections()
            .find(election, Freshness.LINEARIZABLE)
            .handle((read, failure) ->
                failure == null ? Optional.of(status(read.value())) : Optional.<JobStatus>empty())
            .thenAccept(status -> checked(number, status));
  }

  private synchronized long nextCheck() {
    return ++checks;
  }

  private JobStatus status(Optional<Elections.Listed> listed) {
    return listed
        .map(it -> JobRecord.statusOf(it.view()))
        .orElse(JobStatus.NONE)
        .scheduled(schedule, created);
  }

  /** Without an answer nothing changes: the outage itself is in the log and in the health. */
  private synchronized void checked(long number, Optional<JobStatus> status) {
    if (closed || number != checks) {
      return;
    }
    Instant now = Instant.now();
    status.ifPresent(it -> report(it, now));
    long waitMillis =
        status
            .flatMap(JobStatus::overdueAt)
            .filter(at -> !now.isAfter(at))
            .map(at -> Duration.between(now, at).toMillis())
            .orElse(Math.min(RECHECK_SECONDS * 1000, schedule.period().toMillis()));
    cancel();
    try {
      next =
          timer.schedule(
              this::check,
              Math.max(MIN_WAIT_MILLIS, Math.min(waitMillis, MAX_WAIT_MILLIS)),
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException _) {
      close();
    }
  }

  private void report(JobStatus status, Instant now) {
    Optional<String> why = Optional.of(status).filter(it -> it.isOverdue(now)).map(this::describe);
    if (!overdue) {
      why.ifPresent(log);
    }
    overdue = why.isPresent();
    CoordinatorWiring.of(coordinator).reportOverdue(election, why);
  }

  private String describe(JobStatus status) {
    return "job '"
        + election
        + "' is overdue: a run was due at "
        + JobStatus.text(status.dueAt().orElseThrow())
        + status
            .lastSuccess()
            .map(it -> ", and the last success started at " + JobStatus.text(it.start()))
            .orElse(", and none has succeeded yet");
  }

  private void cancel() {
    if (next != null) {
      next.cancel(false);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    cancel();
    CoordinatorWiring.of(coordinator).reportOverdue(election, Optional.empty());
  }
}
