package dev.incumbent.agent;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.UnknownOutcome;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * A job as a worker describes it. Workers with equal descriptions are interchangeable.
 *
 * @param database the name of the fence whose database has the job table
 */
record JobRequest(
    String name,
    String database,
    boolean transactional,
    boolean allEffectsFenced,
    Optional<String> cron,
    Optional<String> zone,
    boolean adjustForDst,
    UnknownOutcome onUnknownOutcome,
    Optional<Integer> catchUp,
    Optional<Integer> maxAttempts,
    Optional<Duration> backoff,
    Optional<Duration> timeout,
    Optional<Duration> skipAfter) {
  private static final int MAX_COUNT = 1_000;
  private static final long MAX_MILLIS = Duration.ofDays(365).toMillis();

  JobRequest {
    if (cron.isPresent() && zone.isEmpty()) {
      throw new IllegalArgumentException("cron requires a zone, such as UTC or Europe/Berlin");
    }
    if (allEffectsFenced && !transactional) {
      throw new IllegalArgumentException("allEffectsFenced requires a transactional job");
    }
    if (transactional && onUnknownOutcome == UnknownOutcome.SKIP) {
      throw new IllegalArgumentException(
          "a transactional job's outcome is never unknown: remove onUnknownOutcome");
    }
  }

  /** Reads and validates the body of {@code POST /v1/workers}. */
  static CampaignRequest parse(ApiRequest request, AgentFences fences) {
    ApiRequest.Body body =
        request.body(
            "job",
            "database",
            "transactional",
            "allEffectsFenced",
            "cron",
            "zone",
            "adjustForDst",
            "onUnknownOutcome",
            "catchUp",
            "maxAttempts",
            "backoffMillis",
            "timeoutMillis",
            "skipAfterMillis",
            "name",
            "requestId");
    JobRequest job =
        new JobRequest(
            body.text("job").orElseThrow(() -> body.missing("job")),
            fences.jobDatabase(body.text("database"), body.flag("transactional")),
            body.flag("transactional"),
            body.flag("allEffectsFenced"),
            body.text("cron"),
            body.text("zone"),
            body.flag("adjustForDst"),
            body.choice("onUnknownOutcome", List.of(UnknownOutcome.values()))
                .orElse(UnknownOutcome.RUN_AGAIN_IF_SAFE),
            body.number("catchUp", 1, MAX_COUNT).map(Long::intValue),
            body.number("maxAttempts", 1, MAX_COUNT).map(Long::intValue),
            body.number("backoffMillis", 1, MAX_MILLIS).map(Duration::ofMillis),
            body.number("timeoutMillis", 1, MAX_MILLIS).map(Duration::ofMillis),
            body.number("skipAfterMillis", 1_000, MAX_MILLIS).map(Duration::ofMillis));
    var _ = job.definition();
    return CampaignRequest.ofWorker(body, job);
  }

  JobDefinition definition() {
    JobDefinition job =
        cron.isPresent()
            ? JobDefinition.of(name, cron.get(), zoneId())
            : JobDefinition.onRequest(name);
    job = adjustForDst ? job.adjustForDst() : job;
    job = allEffectsFenced ? job : job.withoutFastFailover();
    job = catchUp.map(job::catchUp).orElse(job);
    job = maxAttempts.map(job::maxAttempts).orElse(job);
    job = backoff.map(job::backoff).orElse(job);
    job = timeout.map(job::timeout).orElse(job);
    job = skipAfter.map(job::skipAfter).orElse(job);
    return job.onUnknownOutcome(onUnknownOutcome);
  }

  Optional<String> findScheduleProblems(Instant now) {
    return definition()
        .schedule()
        .map(it -> String.join(" ", it.findProblems(now)))
        .filter(it -> !it.isEmpty())
        .map(it -> "job '" + name + "': " + it);
  }

  private ZoneId zoneId() {
    try {
      return ZoneId.of(zone.orElseThrow());
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "zone '%.64s' is unknown: expected an id such as UTC or Europe/Berlin"
              .formatted(zone.orElseThrow().replaceAll("\\p{Cc}", "?")),
          e);
    }
  }
}
