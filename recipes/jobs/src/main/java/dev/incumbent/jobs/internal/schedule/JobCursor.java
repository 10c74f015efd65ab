package dev.incumbent.jobs.internal.schedule;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * How far a job's schedule has been worked off. It is stored apart from the history, so pruning
 * reopens nothing (J-1).
 *
 * <p>A position alone would stay in the future after the clock has jumped ahead and back. So the
 * cursor also keeps the ranges of time that are closed, which contain every instant that was ever
 * started or skipped. The gaps between them were missed. If the clock returns into a gap, the job
 * continues there, and later steps over the ranges that it closed during the jump.
 *
 * <p>A skipped instant is stored as a range too. But the job has not reached it, and may still owe
 * runs from the gap before it.
 *
 * @param position in epoch seconds; the next instant is after it
 * @param closed in order, disjoint, and at most {@value #MAX_RANGES}
 */
public record JobCursor(long position, List<ClosedRange> closed) {
  public static final int MAX_RANGES = 8;

  /** The room that {@link #skips} can need in their column. */
  static final int MAX_SKIPS_LENGTH = MAX_RANGES * 12;

  /** If the clock goes back by less, the job simply waits. */
  public static final long TOLERANCE_SECONDS = 60;

  /** The last skip need not be the next one: others may date from a clock that was ahead. */
  private static final int SPARED_SKIPS = 3;

  /** Epoch seconds, both inclusive. A skip is a single second. */
  public record ClosedRange(long from, long to, boolean isSkip) {
    ClosedRange(long from, long to) {
      this(from, to, false);
    }

    public boolean contains(long second) {
      return from <= second && second <= to;
    }
  }

  public static JobCursor startingAt(Instant now) {
    return new JobCursor(0, List.of()).close(now, now);
  }

  /** The instant after which the job owes runs; empty if the clock is before all that it knows. */
  public Optional<Instant> positionAt(Instant now) {
    long second = now.getEpochSecond();
    if (rangeOf(position).filter(it -> it.from() <= second + TOLERANCE_SECONDS).isPresent()) {
      return Optional.of(Instant.ofEpochSecond(position));
    }
    return endOfLastRange(now);
  }

  /** Where the job continues after the clock has returned from a jump in either direction. */
  Optional<Instant> endOfLastRange(Instant now) {
    return closed.stream()
        .filter(it -> !it.isSkip() && it.from() <= now.getEpochSecond())
        .reduce((_, later) -> later)
        .map(it -> Instant.ofEpochSecond(it.to()));
  }

  /** The earliest second that the job has reached. */
  public long start() {
    return closed.stream().filter(it -> !it.isSkip()).findFirst().orElseThrow().from();
  }

  /** The first instant of the timeline after {@code after} that is not closed. */
  public Optional<Instant> next(JobTimeline timeline, Instant after) {
    Optional<Instant> next = timeline.next(after);
    for (ClosedRange range : closed) {
      if (next.isPresent() && range.contains(next.get().getEpochSecond())) {
        next = timeline.next(Instant.ofEpochSecond(range.to()));
      }
    }
    return next;
  }

  /** The last instant after {@code after} and up to {@code upTo} that is not closed. */
  public Optional<Instant> latest(JobTimeline timeline, Instant after, Instant upTo) {
    Optional<Instant> latest = timeline.latest(after, upTo);
    for (int i = closed.size() - 1; i >= 0; i--) {
      ClosedRange range = closed.get(i);
      if (latest.isPresent() && range.contains(latest.get().getEpochSecond())) {
        latest = timeline.latest(after, Instant.ofEpochSecond(range.from() - 1));
      }
    }
    return latest;
  }

  /** Closes a range, and moves the position to its end. */
  public JobCursor close(Instant from, Instant to) {
    ClosedRange range = new ClosedRange(from.getEpochSecond(), to.getEpochSecond());
    return new JobCursor(range.to(), with(range));
  }

  /** Closes one open instant, and keeps the position. */
  public JobCursor skip(Instant instant) {
    long second = instant.getEpochSecond();
    return new JobCursor(position, with(new ClosedRange(second, second, true)));
  }

  private List<ClosedRange> with(ClosedRange added) {
    ClosedRange merged = added;
    List<ClosedRange> ranges = new ArrayList<>();
    for (ClosedRange range : closed) {
      if (range.to() < merged.from() || merged.to() < range.from()) {
        ranges.add(range);
      } else {
        merged =
            new ClosedRange(
                Math.min(range.from(), merged.from()), Math.max(range.to(), merged.to()));
      }
    }
    ranges.add(merged);
    ranges.sort(Comparator.comparingLong(ClosedRange::from));
    if (ranges.size() > MAX_RANGES) {
      closeNarrowestGap(ranges, ranges.indexOf(merged));
    }
    return List.copyOf(ranges);
  }

  public boolean isClosed(Instant instant) {
    return rangeOf(instant.getEpochSecond()).isPresent();
  }

  public boolean hasRangeBetween(Instant after, Instant before) {
    return closed.stream()
        .anyMatch(it -> after.getEpochSecond() < it.from() && it.to() < before.getEpochSecond());
  }

  /**
   * Spares the gaps that the job may still need: those on both sides of the current range, and
   * those before the last skips.
   */
  private static void closeNarrowestGap(List<ClosedRange> ranges, int current) {
    List<ClosedRange> skips = ranges.stream().filter(ClosedRange::isSkip).toList();
    List<ClosedRange> spared =
        skips.subList(Math.max(0, skips.size() - SPARED_SKIPS), skips.size());
    int narrowest = 0;
    long width = Long.MAX_VALUE;
    for (int i = 0; i + 1 < ranges.size(); i++) {
      long gap = ranges.get(i + 1).from() - ranges.get(i).to();
      if (i != current && i + 1 != current && !spared.contains(ranges.get(i + 1)) && gap < width) {
        narrowest = i;
        width = gap;
      }
    }
    ClosedRange later = ranges.remove(narrowest + 1);
    ranges.set(narrowest, new ClosedRange(ranges.get(narrowest).from(), later.to()));
  }

  private Optional<ClosedRange> rangeOf(long second) {
    for (ClosedRange range : closed) {
      if (range.contains(second)) {
        return Optional.of(range);
      }
    }
    return Optional.empty();
  }

  /** The stored form: {@code POSITION FROM:TO FROM:TO …}. */
  public String format() {
    return position
        + closed.stream().map(it -> " " + it.from() + ":" + it.to()).collect(Collectors.joining());
  }

  /** Which ranges are skips. Existing tables, which 0.13.0 shares, store them apart. */
  public List<Long> skips() {
    return closed.stream().filter(ClosedRange::isSkip).map(ClosedRange::from).toList();
  }

  /** Ignores a stored skip that has since been merged into a longer range. */
  public static JobCursor parse(String text, LongPredicate skips) {
    long[] numbers = Arrays.stream(text.split("[ :]", -1)).mapToLong(Long::parseLong).toArray();
    List<ClosedRange> ranges = new ArrayList<>();
    for (int i = 1; i + 1 < numbers.length; i += 2) {
      boolean isSkip = numbers[i] == numbers[i + 1] && skips.test(numbers[i]);
      ranges.add(new ClosedRange(numbers[i], numbers[i + 1], isSkip));
    }
    return new JobCursor(numbers[0], List.copyOf(ranges));
  }
}
