package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import java.time.Instant;
import java.util.Optional;

/**
 * A job's own row, together with its newest run.
 *
 * @param revision raised by every write, and compared by those that depend on an earlier read
 * @param schedule as {@link JobCodec#text} gives it
 * @param lastRun the number of the newest run; 0 before the first
 * @param earlierSuccess when the last success before the newest run finished
 * @param earlierFailure {@link #isFailing} as of before the newest run
 */
public record JobRow(
    String job,
    long revision,
    String schedule,
    JobCursor cursor,
    ScheduleChanges changes,
    boolean paused,
    Optional<Request> request,
    long lastRun,
    Optional<Instant> earlierSuccess,
    boolean earlierFailure,
    Optional<RunRecord> latest) {
  /**
   * A request to run now.
   *
   * @param scheduledFor the instant that the job is to see; empty to start the waiting retry
   */
  public record Request(Instant at, Optional<Instant> scheduledFor) {}

  /** Empty also if this version or JDK cannot read it. */
  public Optional<CronSchedule> parseSchedule() {
    return JobCodec.parse(schedule);
  }

  /**
   * {@link JobCursor#positionAt}, unless the cursor was left behind by a clock that went back. A
   * range beyond a schedule that is still owed dates from an earlier jump, so the job is not there.
   */
  public Optional<Instant> positionAt(Instant now) {
    return cursor
        .positionAt(now)
        .flatMap(it ->
            changes.hasOvertaken(it, now)
                ? cursor.endOfLastRange(changes.firstOwedUntil(now))
                : Optional.of(it));
  }

  /**
   * The cursor, moved to {@link #positionAt}. A position that a jump has left ahead would count a
   * schedule that is replaced now as worked off.
   */
  public JobCursor cursorAt(Instant now) {
    return positionAt(now).map(it -> cursor.close(it, it)).orElse(cursor);
  }

  public Optional<Instant> lastSuccess() {
    return latest
        .filter(it -> it.state() == RunState.SUCCEEDED)
        .flatMap(RunRecord::finishedAt)
        .or(() -> earlierSuccess);
  }

  /** Whether a run has failed permanently or has an unknown outcome, and none succeeded since. */
  public boolean isFailing() {
    return switch (latest.map(RunRecord::state).orElse(RunState.MISSED)) {
      case FAILED -> earlierFailure || !latest.orElseThrow().isCancelled();
      case UNKNOWN -> true;
      case SUCCEEDED -> false;
      case RUNNING, RETRYING, MISSED -> earlierFailure;
    };
  }

  public Optional<RunRecord> openRun() {
    return latest.filter(JobRow::isOpen);
  }

  public static boolean isOpen(RunRecord run) {
    return run.state() == RunState.RUNNING || run.state() == RunState.RETRYING;
  }

  public boolean isRunning() {
    return latest.filter(it -> it.state() == RunState.RUNNING).isPresent();
  }

  public JobRow withSchedule(String newSchedule, JobCursor newCursor, ScheduleChanges newChanges) {
    return new JobRow(
        job,
        revision,
        newSchedule,
        newCursor,
        newChanges,
        paused,
        request,
        lastRun,
        earlierSuccess,
        earlierFailure,
        latest);
  }

  public JobRow withRequest(Optional<Request> newRequest) {
    return withControls(paused, newRequest);
  }

  public JobRow resumed() {
    return withControls(false, request);
  }

  private JobRow withControls(boolean isPaused, Optional<Request> newRequest) {
    return new JobRow(
        job,
        revision,
        schedule,
        cursor,
        changes,
        isPaused,
        newRequest,
        lastRun,
        earlierSuccess,
        earlierFailure,
        latest);
  }

  public JobRow withLatest(RunRecord run) {
    return new JobRow(
        job,
        revision,
        schedule,
        cursor,
        changes,
        paused,
        request,
        run.number(),
        lastSuccess(),
        isFailing(),
        Optional.of(run));
  }
}
