package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the stored schedule by that of a running replica, and keeps the due instants of both
 * (J-4). Since the last change, the two take turns as replaced schedules, each where it has an
 * instant that the other lacks. That needs no new column, so 0.13.0 can share the table.
 */
public record ScheduleConflict(Optional<CronSchedule> own, JobRow row, Instant now) {
  /** Bounds the work. Beyond so many due instants, only the replica's schedule applies. */
  public static final int MAX_INSTANTS = 1_000;

  /** A due instant that only one of the schedules has. */
  private record UnsharedInstant(Instant at, boolean isOwn) {}

  /** Whether the replica has a due instant that the table lacks. */
  public boolean lacksOwnInstant() {
    return findOwnInstant().isPresent();
  }

  /** The replica's oldest due instant that the table lacks. */
  public Optional<Instant> findOwnInstant() {
    return unshared().stream().filter(UnsharedInstant::isOwn).map(UnsharedInstant::at).findFirst();
  }

  /** The row with the replica's schedule. It closes no instant, and keeps the skips. */
  public JobRow resolved() {
    String text = JobCodec.text(own);
    if (text.equals(row.schedule())) {
      return row;
    }
    List<UnsharedInstant> instants = unshared();
    ScheduleChanges changes = row.changes();
    for (int i = 0; i < instants.size(); i++) {
      UnsharedInstant instant = instants.get(i);
      boolean isNextOwn = i + 1 == instants.size() || instants.get(i + 1).isOwn();
      if (instant.isOwn() != isNextOwn) {
        changes = changes.deployed(instant.isOwn() ? text : row.schedule(), instant.at());
      }
    }
    return row.withSchedule(text, row.cursorAt(now), changes);
  }

  private List<UnsharedInstant> unshared() {
    JobTimeline ownTimeline = row.changes().timeline(own, now);
    JobTimeline storedTimeline = row.changes().timeline(row.parseSchedule(), now);
    List<UnsharedInstant> instants = new ArrayList<>();
    Optional<Instant> after = row.positionAt(now).map(ownTimeline::clampToCurrent);
    for (int i = 0; i < MAX_INSTANTS && after.isPresent(); i++) {
      Optional<Instant> ownNext = nextDue(ownTimeline, after.get());
      Optional<Instant> storedNext = nextDue(storedTimeline, after.get());
      after = Stream.concat(ownNext.stream(), storedNext.stream()).min(Instant::compareTo);
      if (!ownNext.equals(storedNext)) {
        instants.add(new UnsharedInstant(after.orElseThrow(), after.equals(ownNext)));
      }
    }
    return instants;
  }

  private Optional<Instant> nextDue(JobTimeline timeline, Instant after) {
    return row.cursor().next(timeline, after).filter(it -> !it.isAfter(now));
  }
}
