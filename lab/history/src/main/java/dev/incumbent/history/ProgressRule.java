package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * L-2: work continues or resumes during a {@link HistoryEvent.Sustained} fault, without waiting for
 * it to be healed. A fenced leader works when a write is acknowledged, and an unfenced one when its
 * leadership is valid. The work must be steady, so leaderships that keep starting and ending do not
 * count.
 */
public final class ProgressRule implements Rule {
  /** Allows for a requested handover on slow disks. */
  private static final long MAX_GAP_NANOS = 2_000_000_000L;

  ProgressRule() {}

  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    for (HistoryEvent.Sustained fault : history.all(HistoryEvent.Sustained.class)) {
      for (String election : fault.elections()) {
        long gapNanos = longestGapNanos(history, election, fault.resumeByNanos(), fault.toNanos());
        if (gapNanos > MAX_GAP_NANOS) {
          long boundMillis = (fault.resumeByNanos() - fault.fromNanos()) / 1_000_000;
          violations.add(
              new Violation(
                  "L-2",
                  "no leader of %s worked for %s ms, more than %s ms into %s"
                      .formatted(election, gapNanos / 1_000_000, boundMillis, fault.what())));
        }
      }
    }
    return violations;
  }

  /** Returns the longest part of an interval in which no leader of the election worked. */
  public static long longestGapNanos(
      History history, String election, long fromNanos, long toNanos) {
    long[] times =
        workTimes(history, election)
            .filter(at -> fromNanos <= at && at <= toNanos)
            .sorted()
            .toArray();
    long longest = 0;
    long previous = fromNanos;
    for (long at : times) {
      longest = Math.max(longest, at - previous);
      previous = at;
    }
    return Math.max(longest, toNanos - previous);
  }

  private static LongStream workTimes(History history, String election) {
    return LongStream.concat(
        history.all(HistoryEvent.Write.class).stream()
            .filter(w -> w.election().equals(election) && w.outcome() == HistoryEvent.Outcome.OK)
            .mapToLong(HistoryEvent.Write::returnNanos),
        history.all(HistoryEvent.Valid.class).stream()
            .filter(v -> v.election().equals(election))
            .mapToLong(HistoryEvent.Valid::returnNanos));
  }
}
