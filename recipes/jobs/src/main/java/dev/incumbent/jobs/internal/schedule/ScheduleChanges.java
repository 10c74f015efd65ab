package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * When a job's schedule changed, and which schedule applied before. So a job that is behind still
 * owes the instants of its old schedule, and a new schedule owes nothing from before its
 * deployment.
 *
 * <p>If the clock is before a change, either it is wrong now or it was wrong then. The change then
 * counts from when that was noticed, so that the job runs. Its own time applies again once the
 * clock has reached it.
 *
 * <p>If a job runs a new schedule before the time of its deployment, it records what the replaced
 * one still owed as missed.
 *
 * @param changes oldest first
 */
public record ScheduleChanges(List<Change> changes) {
  public static final ScheduleChanges NONE = new ScheduleChanges(List.of());

  private static final int MAX_LENGTH = JobCodec.MAX_DETAIL - JobCursor.MAX_SKIPS_LENGTH;

  /**
   * Times are epoch seconds.
   *
   * @param provisional stands for {@code at} while the clock is before that
   * @param before as {@link JobCodec#text} gives it; empty if nothing is owed up to this change
   */
  public record Change(long at, long provisional, String before) {
    long effectiveAt(Instant now) {
      return now.getEpochSecond() >= at ? at : provisional;
    }

    /**
     * If the clock goes back again, it may return to the provisional time, so that becomes a change
     * too. Not while a replaced schedule is owed, which would then apply for longer.
     */
    Stream<Change> settled(Instant now) {
      long second = now.getEpochSecond();
      if (second >= at) {
        return Stream.of(new Change(at, at, before));
      }
      if (provisional <= second + JobCursor.TOLERANCE_SECONDS) {
        return Stream.of(this);
      }
      Change moved = new Change(at, second, before);
      return before.isEmpty()
          ? Stream.of(new Change(provisional, second, ""), moved)
          : Stream.of(moved);
    }

    boolean isContinuedBy(Change later) {
      return before.equals(later.before) && at == provisional && later.at == later.provisional;
    }

    Change merge(Change later) {
      return new Change(
          Math.max(at, later.at),
          Math.max(provisional, later.provisional),
          before.isEmpty() ? later.before : before);
    }
  }

  /** Adds a deployment that replaces the schedule {@code before}. */
  public ScheduleChanges deployed(String before, Instant now) {
    List<Change> all = new ArrayList<>(changes);
    all.add(new Change(now.getEpochSecond(), now.getEpochSecond(), before));
    return compact(all);
  }

  /** Notes that nothing is owed up to {@code firstDeployment} once the clock has returned. */
  public ScheduleChanges rewound(long firstDeployment, Instant now) {
    List<Change> all = new ArrayList<>(changes);
    all.add(0, new Change(firstDeployment, now.getEpochSecond(), ""));
    return compact(all.stream().distinct().toList());
  }

  /** Notes that the clock is before a change, or has returned. */
  public ScheduleChanges settled(Instant now) {
    List<Change> all = changes.stream().flatMap(it -> it.settled(now)).distinct().toList();
    return all.size() > changes.size() ? compact(all) : new ScheduleChanges(all);
  }

  /** Forgets the schedules that the job has left behind. */
  public ScheduleChanges passed(long position, Instant now) {
    return compact(
        changes.stream()
            .map(it -> position > it.effectiveAt(now) ? new Change(it.at, it.provisional, "") : it)
            .toList());
  }

  /** The replaced schedules that {@link #passed} forgets while the clock is before their ends. */
  public ScheduleChanges passedEarly(long position, Instant now) {
    Predicate<Change> isEarly = it -> now.getEpochSecond() < it.at && position > it.provisional;
    return new ScheduleChanges(
        changes.stream()
            .map(it -> new Change(it.at, it.at, isEarly.test(it) ? it.before : ""))
            .toList());
  }

  /** If the column is full, the oldest schedule stands for the one that followed it. */
  private static ScheduleChanges compact(List<Change> changes) {
    List<Change> kept = new ArrayList<>();
    for (Change change : changes) {
      int last = kept.size() - 1;
      if (last >= 0 && kept.get(last).isContinuedBy(change)) {
        kept.set(last, kept.get(last).merge(change));
      } else {
        kept.add(change);
      }
    }
    while (new ScheduleChanges(kept).format().length() > MAX_LENGTH) {
      Change oldest = kept.remove(0);
      kept.set(0, oldest.merge(kept.getFirst()));
    }
    return new ScheduleChanges(List.copyOf(kept));
  }

  /** Whether the clock has reached a later change, up to which nothing is owed. */
  boolean hasOvertaken(Instant position, Instant now) {
    return changes.stream()
        .takeWhile(it -> it.before.isEmpty())
        .anyMatch(it -> position.getEpochSecond() < it.at && it.at <= now.getEpochSecond());
  }

  /** The end of the first replaced schedule that the job has not left behind, or else now. */
  Instant firstOwedUntil(Instant now) {
    long start = Long.MIN_VALUE;
    for (Change change : changes) {
      long end = change.effectiveAt(now);
      if (!change.before.isEmpty() && end > start) {
        return Instant.ofEpochSecond(Math.min(end, now.getEpochSecond()));
      }
      start = Math.max(start, end);
    }
    return now;
  }

  /** The instants of the earlier schedules, followed by those of {@code current}. */
  public JobTimeline timeline(Optional<CronSchedule> current, Instant now) {
    List<JobTimeline.Period> periods = new ArrayList<>();
    Instant start = Instant.MIN;
    for (Change change : changes) {
      Instant end = Instant.ofEpochSecond(change.effectiveAt(now));
      if (end.isAfter(start)) {
        periods.add(new JobTimeline.Period(start, end, JobCodec.parse(change.before)));
        start = end;
      }
    }
    periods.add(new JobTimeline.Period(start, Instant.MAX, current));
    return new JobTimeline(List.copyOf(periods));
  }

  /** The stored form: {@code AT:PROVISIONAL:SCHEDULE;…}. */
  public String format() {
    return changes.stream()
        .map(it -> it.at + ":" + it.provisional + ":" + it.before)
        .collect(Collectors.joining(";"));
  }

  public static ScheduleChanges parse(List<String> entries) {
    return new ScheduleChanges(
        entries.stream()
            .map(it -> it.split(":", 3))
            .map(it -> new Change(Long.parseLong(it[0]), Long.parseLong(it[1]), it[2]))
            .toList());
  }
}
