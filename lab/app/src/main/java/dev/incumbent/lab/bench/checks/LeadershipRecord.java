package dev.incumbent.lab.bench.checks;

import dev.incumbent.lab.CandidateProcess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One leadership, as reported by its candidate's process.
 *
 * @param endNanos when its work was about to return, or its process was killed or paused; empty if
 *     it has not ended
 */
public record LeadershipRecord(
    String process, long token, long electedNanos, Optional<Long> endNanos) {
  /**
   * All leaderships that a process reported, in order.
   *
   * @param killedNanos when the process was killed, which ends a leadership that has no other end
   */
  static List<LeadershipRecord> of(CandidateProcess candidate, Optional<Long> killedNanos) {
    return candidate.lines().stream()
        .filter(CandidateProcess.event("elected"))
        .map(line ->
            new LeadershipRecord(
                candidate.process(),
                line.token(),
                line.nanos(),
                candidate
                    .find(CandidateProcess.event("stop", line.token()))
                    .map(CandidateProcess.Line::nanos)
                    .or(() -> killedNanos)))
        .toList();
  }

  /** Returns a copy that ends no later than {@code nanos}, if that is present. */
  LeadershipRecord endedNoLaterThan(Optional<Long> nanos) {
    Optional<Long> end =
        endNanos.isPresent() && nanos.isPresent()
            ? Optional.of(Math.min(endNanos.get(), nanos.get()))
            : endNanos.or(() -> nanos);
    return new LeadershipRecord(process, token, electedNanos, end);
  }

  /**
   * Checks the leaderships of one election, and returns one line per violation. In order of time,
   * each must have a larger token than the previous one, and start after it has ended.
   */
  public static List<String> violations(List<LeadershipRecord> leaderships) {
    List<LeadershipRecord> ordered =
        leaderships.stream()
            .sorted(Comparator.comparingLong(LeadershipRecord::electedNanos))
            .toList();
    List<String> violations = new ArrayList<>();
    for (int i = 1; i < ordered.size(); i++) {
      LeadershipRecord previous = ordered.get(i - 1);
      LeadershipRecord next = ordered.get(i);
      if (next.token() <= previous.token()) {
        violations.add(next + " followed " + previous + ": tokens only grow");
      }
      if (previous.endNanos().map(end -> end > next.electedNanos()).orElse(true)) {
        violations.add(
            next + " began before the end of " + previous + ": leaderships do not overlap");
      }
    }
    return violations;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s's leadership with token %d", process, token);
  }
}
