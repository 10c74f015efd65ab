package dev.incumbent.jobs;

import dev.incumbent.election.Observation;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The Micrometer meters of a replica's jobs, each with the tag {@code name}.
 *
 * <p>The gauges show the table as of the last poll, so they agree on all replicas and cost no
 * query. {@value #OVERDUE} keeps growing while the database is down. The timer and the counter show
 * what this replica recorded.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class JobMetrics implements MeterBinder, AutoCloseable {
  /** Gauge, seconds: {@link JobInfo#overdue}, which includes the wait for a retry. */
  public static final String OVERDUE = "incumbent.job.overdue";

  /** Gauge: 1 while a run is so late that an operator should act. */
  public static final String LATE = "incumbent.job.late";

  /**
   * Gauge, epoch seconds: the next start, of a waiting retry or else by the schedule; 0 if there is
   * none.
   */
  public static final String NEXT_RUN = "incumbent.job.next.run";

  /** Gauge: 1 while a replica is running the job. */
  public static final String RUNNING = "incumbent.job.running";

  /** Gauge, epoch seconds: when the last successful run finished; 0 before the first. */
  public static final String LAST_SUCCESS = "incumbent.job.last.success";

  /** Gauge: 1 while {@link JobInfo#failed}. */
  public static final String FAILED = "incumbent.job.failed";

  /** Gauge: 1 while the job is paused. */
  public static final String PAUSED = "incumbent.job.paused";

  /** Timer: attempts, with the {@link RunState#label} that each led to as the tag {@code state}. */
  public static final String ATTEMPTS = "incumbent.job.attempts";

  /** Counter: how often a series of instants was recorded as missed. */
  public static final String MISSES = "incumbent.job.misses";

  /** Gauge: {@link QueueInfo#due}. Like the next four, it is at most 10 s old. */
  public static final String QUEUE_DUE = "incumbent.queue.due";

  /** Gauge: {@link QueueInfo#running}. */
  public static final String QUEUE_RUNNING = "incumbent.queue.running";

  /** Gauge: {@link QueueInfo#failed}. */
  public static final String QUEUE_FAILED = "incumbent.queue.failed";

  /** Gauge, seconds: {@link QueueInfo#oldestDue}. */
  public static final String QUEUE_OLDEST_DUE = "incumbent.queue.oldest.due";

  /** Gauge: 1 while the queued job is paused. */
  public static final String QUEUE_PAUSED = "incumbent.queue.paused";

  private static final List<RunState> RESULTS =
      List.of(RunState.SUCCEEDED, RunState.RETRYING, RunState.FAILED, RunState.UNKNOWN);

  private final Jobs jobs;
  private final List<Observation> observations = new CopyOnWriteArrayList<>();

  public JobMetrics(Jobs jobs) {
    this.jobs = jobs;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    observations.add(jobs.observe(new JobMeters(jobs, registry, new ConcurrentHashMap<>())));
  }

  @Override
  public void close() {
    observations.forEach(Observation::close);
  }

  /** The tag is not called {@code job}, because Prometheus sets that label itself. */
  private record JobMeters(Jobs jobs, MeterRegistry registry, Map<String, List<Meter>> meters)
      implements JobListener {
    @Override
    public void scheduled(JobDefinition job) {
      meters.put(job.name(), new ArrayList<>());
      gauge(OVERDUE, "seconds", job, it -> it.overdue().toMillis() / 1000.0);
      gauge(LAST_SUCCESS, "seconds", job, it -> epochSeconds(status(it).lastSuccess()));
      gauge(NEXT_RUN, "seconds", job, it -> epochSeconds(status(it).nextRun()));
      gauge(LATE, null, job, it -> status(it).overdue() ? 1 : 0);
      gauge(RUNNING, null, job, it -> status(it).runningOn().isPresent() ? 1 : 0);
      gauge(FAILED, null, job, it -> status(it).failed() ? 1 : 0);
      gauge(PAUSED, null, job, it -> status(it).paused() ? 1 : 0);
      countRuns(job);
    }

    @Override
    public void handled(JobDefinition job) {
      meters.put(job.name(), new ArrayList<>());
      Supplier<Optional<QueueInfo>> info =
          () -> jobs.queued().worker().flatMap(it -> it.findInfo(job.name()));
      gauge(QUEUE_DUE, null, job, info, QueueInfo::due);
      gauge(QUEUE_RUNNING, null, job, info, QueueInfo::running);
      gauge(QUEUE_FAILED, null, job, info, QueueInfo::failed);
      gauge(QUEUE_OLDEST_DUE, "seconds", job, info, it -> it.oldestDue().toMillis() / 1000.0);
      gauge(QUEUE_PAUSED, null, job, info, it -> it.paused() ? 1 : 0);
      countRuns(job);
    }

    /** Registered at zero, so that an alert on an increase sees the first event. */
    private void countRuns(JobDefinition job) {
      RESULTS.forEach(state -> keep(job, attempts(job.name(), state)));
      keep(job, misses(job.name()));
    }

    @Override
    public synchronized void unscheduled(JobDefinition job) {
      Optional.ofNullable(meters.remove(job.name())).ifPresent(it -> it.forEach(registry::remove));
    }

    /** This replica would take over a run whose leader has died. */
    private static JobSummary status(JobInfo job) {
      return JobSummary.of(job, Instant.now(), Duration.ZERO);
    }

    private static double epochSeconds(Optional<Instant> time) {
      return time.map(it -> (double) it.getEpochSecond()).orElse(0.0);
    }

    private void keep(JobDefinition job, Meter meter) {
      Objects.requireNonNull(meters.get(job.name())).add(meter);
    }

    private void gauge(
        String name, @Nullable String unit, JobDefinition job, ToDoubleFunction<JobInfo> value) {
      gauge(name, unit, job, () -> jobs.findPolled(job.name()), value);
    }

    private <T> void gauge(
        String name,
        @Nullable String unit,
        JobDefinition job,
        Supplier<Optional<T>> info,
        ToDoubleFunction<T> value) {
      keep(
          job,
          Gauge.builder(name, () -> info.get().map(value::applyAsDouble).orElse(Double.NaN))
              .tag("name", job.name())
              .baseUnit(unit)
              .register(registry));
    }

    @Override
    public synchronized void recorded(RunRecord run, @Nullable Throwable error) {
      if (!meters.containsKey(run.job())) {
        return;
      }
      if (run.state() == RunState.MISSED) {
        misses(run.job()).increment();
      } else {
        attempts(run.job(), run.state())
            .record(Duration.between(run.startedAt(), run.finishedAt().orElseThrow()));
      }
    }

    private Timer attempts(String job, RunState state) {
      return registry.timer(ATTEMPTS, "name", job, "state", state.label());
    }

    private Counter misses(String job) {
      return registry.counter(MISSES, "name", job);
    }
  }
}
