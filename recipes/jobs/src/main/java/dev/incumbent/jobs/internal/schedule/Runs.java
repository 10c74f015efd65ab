package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import java.time.Instant;
import java.util.Optional;

/** The transitions of a run, which the public {@link RunRecord} does not offer. */
public final class Runs {
  private Runs() {}

  static RunRecord restarted(RunRecord run, Instant now, String runner, long token) {
    return new RunRecord(
        run.job(),
        run.number(),
        run.scheduledFor(),
        run.requestedAt(),
        RunState.RUNNING,
        run.attempts() + 1,
        run.failures(),
        now,
        Optional.empty(),
        Optional.empty(),
        runner,
        token,
        run.detail());
  }

  public static RunRecord ended(
      RunRecord run,
      RunState result,
      int failures,
      Instant now,
      Optional<Instant> retryAt,
      String detail) {
    return new RunRecord(
        run.job(),
        run.number(),
        run.scheduledFor(),
        run.requestedAt(),
        result,
        run.attempts(),
        failures,
        run.startedAt(),
        Optional.of(now),
        retryAt,
        run.runner(),
        run.token(),
        detail);
  }

  public static RunRecord cancelled(RunRecord run, Instant now) {
    String detail = JobCodec.cancellation(run.detail());
    return ended(run, RunState.FAILED, run.failures(), now, Optional.empty(), detail);
  }

  public static RunRecord succeeded(RunRecord run, Instant now) {
    return ended(run, RunState.SUCCEEDED, run.failures(), now, Optional.empty(), run.detail());
  }
}
