package dev.incumbent.jobs;

import dev.incumbent.election.Observation;
import dev.incumbent.jobs.internal.schedule.JobRow;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job for a given instant in a test, through its real election, fence and transaction.
 *
 * <pre>{@code
 * JobTester.run(jobs, "invoices", Instant.parse("2027-01-31T03:00:00Z"));
 * }</pre>
 *
 * <p>The job must be scheduled on these {@link Jobs} and on no other replica. Turn the schedules
 * off with {@link Jobs.Builder#cronEnabled}, so that nothing else starts it.
 */
public final class JobTester {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private JobTester() {}

  /**
   * Runs a queued job's rows that are due by {@code upTo}, including those that it enqueues, and
   * each instant of a schedule until then. It runs one attempt at a time, and none after a failure.
   * The rows must have been committed. Call it from one thread at a time.
   *
   * @return the attempts, which have all succeeded. Empty if no row was due, or the name is paused
   * @throws AssertionError if one fails, with the job's exception as the cause, or if rows are
   *     still due after two minutes
   */
  public static List<RunRecord> runQueued(Jobs jobs, String job, Instant upTo) {
    if (!jobs.isInService()
        || jobs.queued().definitions().stream().noneMatch(it -> it.name().equals(job))) {
      throw new AssertionError(
          "This replica has no handler for '%s', or it is drained. Add the handler first."
                  .formatted(job)
              + " In Spring, do not set incumbent.campaign=false in this test.");
    }
    List<RunRecord> runs = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    JobListener listener =
        new JobListener() {
          @Override
          public void recorded(RunRecord run, @Nullable Throwable error) {
            if (run.job().equals(job) && run.state() == RunState.SUCCEEDED) {
              runs.add(run);
            } else if (run.job().equals(job) && run.state() != RunState.MISSED) {
              done.completeExceptionally(
                  new AssertionError("Job '" + job + "' failed: " + run.detail(), error));
            }
          }
        };
    try (var _ = jobs.observe(listener)) {
      jobs.queued().worker().orElseThrow().runUpTo(job, upTo, done);
      var _ = await(done, job, () -> "Rows are still due: " + jobs.store().queue().get(job));
      return List.copyOf(runs);
    } finally {
      done.complete(false);
    }
  }

  /**
   * Runs the job once, and returns when it has succeeded.
   *
   * @throws AssertionError if it fails, with the job's exception as the cause, or if it has not
   *     ended after two minutes
   */
  public static RunRecord run(Jobs jobs, String job, Instant scheduledFor) {
    if (!jobs.isInService()) {
      throw new AssertionError(
          "No job is scheduled on this replica, or it is drained. Schedule '%s' first."
                  .formatted(job)
              + " In Spring, do not set incumbent.campaign=false in this test.");
    }
    Instant instant = scheduledFor.truncatedTo(ChronoUnit.MILLIS);
    CompletableFuture<RunRecord> result = new CompletableFuture<>();
    Observation observation =
        jobs.observe(
            new JobListener() {
              @Override
              public void recorded(RunRecord run, @Nullable Throwable error) {
                if (!run.job().equals(job)
                    || !run.isManual()
                    || !run.scheduledFor().equals(instant)) {
                  return;
                }
                if (run.state() == RunState.SUCCEEDED) {
                  result.complete(run);
                } else if (!JobRow.isOpen(run)) {
                  result.completeExceptionally(
                      new AssertionError("Job '" + job + "' failed: " + run.detail(), error));
                }
              }
            });
    try (observation) {
      if (!jobs.pollAfter(jobs.store().request(job, Optional.of(instant)))) {
        throw new AssertionError("Job '" + job + "' already has a request that is waiting.");
      }
      return await(
          result, job, () -> "The run did not end on this replica: " + jobs.store().get(job));
    }
  }

  private static <T> T await(CompletableFuture<T> result, String job, Supplier<String> onTimeout) {
    try {
      return result.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof AssertionError failure ? failure : new AssertionError(e);
    } catch (TimeoutException e) {
      throw new AssertionError(onTimeout.get(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("Interrupted while waiting for job '" + job + "'.", e);
    }
  }
}
