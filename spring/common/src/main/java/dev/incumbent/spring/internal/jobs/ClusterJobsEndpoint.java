package dev.incumbent.spring.internal.jobs;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobArguments;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * The actuator endpoint {@code clusterjobs}. It is read-only unless {@code
 * management.endpoint.clusterjobs.access} is {@code unrestricted}. Values are plain maps, so the
 * JSON does not depend on the application's Jackson version or modules.
 */
@Endpoint(id = "clusterjobs", defaultAccess = Access.READ_ONLY)
@ApiStatus.Internal
public class ClusterJobsEndpoint {
  private static final int HISTORY = 20;

  private final ObjectProvider<Jobs> jobs;

  public ClusterJobsEndpoint(ObjectProvider<Jobs> jobs) {
    this.jobs = jobs;
  }

  /** All jobs in the table, including those that only other replicas have. */
  @ReadOperation
  public Map<String, Object> list() {
    List<JobInfo> all = find(Jobs::list).orElse(List.of());
    List<QueueInfo> queued = find(it -> it.store().queue().list()).orElse(List.of());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("jobs", all.stream().map(ClusterJobsEndpoint::describe).toList());
    if (!queued.isEmpty()) {
      json.put("queued", queued.stream().map(ClusterJobsEndpoint::describeQueued).toList());
    }
    return json;
  }

  private static Map<String, Object> describeQueued(QueueInfo job) {
    return Map.of(
        "name", job.name(),
        "paused", job.paused(),
        "due", job.due(),
        "running", job.running(),
        "failed", job.failed(),
        "overdueSeconds", job.oldestDue().toSeconds());
  }

  /** One job with its newest 20 runs; null, which gives status 404, if there is no such job. */
  @ReadOperation
  public @Nullable Map<String, Object> job(@Selector String name) {
    return find(it -> describeWithHistory(it, name)).orElse(null);
  }

  /**
   * Applies the action {@code run}, {@code pause}, {@code resume}, {@code resume-without-catch-up},
   * {@code cancel} or {@code skip}.
   */
  @WriteOperation
  public Map<String, Object> control(@Selector String name, @Selector String action) {
    Function<Jobs, Map<String, Object>> change =
        switch (action) {
          case "run" -> it -> Map.of("changed", it.runNow(name));
          case "pause" -> it -> Map.of("changed", it.pause(name));
          case "resume" -> it -> Map.of("changed", it.resume(name));
          case "resume-without-catch-up" -> it -> Map.of("changed", it.resumeWithoutCatchUp(name));
          case "cancel" -> it -> Map.of("changed", it.cancel(name));
          case "skip" -> it -> Map.of("skipped", skip(it, name));
          default ->
              throw badRequest(
                  "The action is unknown. Use run, pause, resume, resume-without-catch-up, cancel or skip.");
        };
    return find(change).orElseThrow(() -> badRequest("There is no such job."));
  }

  /**
   * Applies the action {@code run} for a past instant, such as {@code 2026-01-31T03:00:00Z}. A
   * refusal has its reason in the body, because Spring Boot hides an exception's message.
   */
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> controlFor(
      @Selector String name, @Selector String action, @Selector String instant) {
    if (!action.equals("run")) {
      return refusal(400, "This action takes no instant. Use run, or leave the instant out.");
    }
    Instant scheduledFor;
    try {
      scheduledFor = JobArguments.parseInstant(instant);
    } catch (IllegalArgumentException e) {
      return refusal(400, String.valueOf(e.getMessage()));
    }
    Optional<Boolean> requested = find(it -> it.runNow(name, scheduledFor));
    if (requested.isEmpty()) {
      return refusal(400, "There is no such job.");
    }
    return requested.get()
        ? new WebEndpointResponse<>(Map.of("changed", true))
        : refusal(409, "An earlier request is still waiting. Try again when that has started.");
  }

  private static WebEndpointResponse<Map<String, Object>> refusal(int status, String reason) {
    return new WebEndpointResponse<>(Map.of("changed", false, "reason", reason), status);
  }

  private static String skip(Jobs jobs, String name) {
    try {
      return jobs.skipNext(name)
          .orElseThrow(() -> badRequest("The job has no scheduled run to skip."))
          .toString();
    } catch (IncumbentException e) {
      throw e.code() == FailureCode.REJECTED ? badRequest(e.failure().message()) : e;
    }
  }

  private static InvalidEndpointRequestException badRequest(String message) {
    return new InvalidEndpointRequestException(message, message);
  }

  private <T> Optional<T> find(Function<Jobs, T> call) {
    try {
      return Optional.ofNullable(jobs.getIfUnique()).map(call);
    } catch (IncumbentException e) {
      if (e.code() != FailureCode.NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Map<String, Object> describeWithHistory(Jobs jobs, String name) {
    Map<String, Object> json = describe(jobs.store().get(name));
    json.put(
        "history",
        jobs.history(name, HISTORY).stream().map(ClusterJobsEndpoint::describeRun).toList());
    return json;
  }

  private static Map<String, Object> describe(JobInfo job) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", job.name());
    job.schedule().map(CronSchedule::expression).ifPresent(it -> json.put("cron", it));
    job.schedule().ifPresent(it -> json.put("zone", it.zone().getId()));
    json.put("paused", job.paused());
    json.put("slow", job.slow());
    json.put("runRequested", job.runRequested());
    json.put("overdueSeconds", job.overdue().toSeconds());
    JobSummary.of(job, Instant.now(), Duration.ZERO)
        .nextRun()
        .ifPresent(it -> json.put("nextRun", it.toString()));
    job.lastSuccess().ifPresent(it -> json.put("lastSuccess", it.toString()));
    job.lastRun().ifPresent(it -> json.put("lastRun", describeRun(it)));
    return json;
  }

  private static Map<String, Object> describeRun(RunRecord run) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("number", run.number());
    json.put("scheduledFor", run.scheduledFor().toString());
    json.put("manual", run.isManual());
    json.put("state", run.state().label());
    json.put("cancelled", run.isCancelled());
    json.put("attempts", run.attempts());
    json.put("startedAt", run.startedAt().toString());
    run.finishedAt().ifPresent(it -> json.put("finishedAt", it.toString()));
    run.retryAt().ifPresent(it -> json.put("retryAt", it.toString()));
    json.put("runner", run.runner());
    json.put("token", run.token());
    json.put("detail", Secrets.mask(run.detail()));
    return json;
  }
}
