package dev.incumbent.jobs.internal.problems;

import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.JobTimeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares two successive readings of a job's row, to find commits that the database has lost.
 *
 * <p>A row that was missing, or that starts later, is a new job. Removing the table's only job
 * while it is paused and still scheduled is reported like an emptied table.
 */
public record JobRollback(JobRow before, JobRow after) {
  /** What was lost; empty if the row has not gone back, or belongs to a new job of that name. */
  public Optional<String> describe(Instant now) {
    boolean wentBack =
        after.revision() < before.revision()
            || (after.revision() == before.revision() && after.paused() != before.paused())
            || hasLostRuns();
    if (!wentBack || after.cursor().start() > before.cursor().start()) {
      return Optional.empty();
    }
    List<String> lost = new ArrayList<>();
    if (hasLostRuns()) {
      lost.add("its history up to run " + before.lastRun() + " is incomplete");
    }
    lostInstants(now).ifPresent(it -> lost.add(it + " can run again"));
    if (before.paused() != after.paused()) {
      lost.add(before.paused() ? "its pause is lost" : "it is paused again");
    }
    before.cursor().closed().stream()
        .filter(JobCursor.ClosedRange::isSkip)
        .map(it -> Instant.ofEpochSecond(it.from()))
        .filter(it -> !after.cursor().isClosed(it))
        .forEach(it -> lost.add("the skip of " + it + " is lost"));
    if (!before.request().equals(after.request())) {
      lost.add(before.request().isPresent() ? "a request is lost" : "a request is waiting again");
    }
    return Optional.of(
        "Job '%s' was rolled back in the database, as by a restore or a failover that lost commits%s. Nothing is repaired: check its effects outside the database, and repeat what an operator had changed."
            .formatted(after.job(), lost.isEmpty() ? "" : ": " + String.join("; ", lost)));
  }

  /** A result does not raise the revision, and another replica may have raised it again. */
  private boolean hasLostRuns() {
    if (after.lastRun() != before.lastRun()
        || before.latest().isEmpty()
        || after.latest().isEmpty()) {
      return after.lastRun() < before.lastRun();
    }
    RunRecord was = before.latest().get();
    RunRecord is = after.latest().get();
    return is.attempts() == was.attempts()
        ? !is.startedAt().equals(was.startedAt()) || (JobRow.isOpen(is) && !JobRow.isOpen(was))
        : is.attempts() < was.attempts() || !JobRow.isOpen(was);
  }

  /** The instants that the job had reached, and that are open again. */
  private Optional<String> lostInstants(Instant now) {
    JobTimeline timeline = after.changes().timeline(before.parseSchedule(), now);
    Instant from = Instant.ofEpochSecond(after.cursor().position());
    Instant to = Instant.ofEpochSecond(before.cursor().position());
    Optional<Instant> reopened =
        after.openRun().filter(it -> hasLostRuns() && !it.isManual()).map(RunRecord::scheduledFor);
    Optional<Instant> last = after.cursor().latest(timeline, from, to).or(() -> reopened);
    Optional<Instant> first = reopened.or(() -> after.cursor().next(timeline, from));
    return last.map(it ->
        first.equals(last)
            ? "the instant " + it
            : "the instants from " + first.orElse(it) + " to " + it);
  }
}
