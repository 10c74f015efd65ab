package dev.incumbent.lab.bench.checks;

import dev.incumbent.lab.CandidateProcess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One leadership, as its candidate's process told it.
 *
 * @param endNanos when its work was about to return, or its process was killed or stopped; empty if
 *     neither
 */
public record LeadershipRecord(
    String process, long token, long electedNanos, Optional<Long> endNanos) {
  /**
   * All leaderships of which a process told, in order.
   *
   * @param killedNanos when it was killed: that ends the one that has no other end
   */
  static List<LeadershipRecord> of(CandidateProcess candidate, Optional<Long> killedNanos) {
    return candidate.lines().stream()
        .filter(CandidateProcess.word("elected"))
        .map(
            line ->
                new LeadershipRecord(
                    candidate.process(),
                    line.token(),
                    line.nanos(),
                    candidate
                        .find(CandidateProcess.word("stop", line.token()))
                        .map(CandidateProcess.Line::nanos)
                        .or(() -> killedNanos)))
        .toList();
  }

  /** The same, ended then at the latest, if that is known. */
  LeadershipRecord endedBy(Optional<Long> nanos) {
    Optional<Long> end =
        endNanos.isPresent() && nanos.isPresent()
            ? Optional.of(Math.min(endNanos.get(), nanos.get()))
            : endNanos.or(() -> nanos);
    return new LeadershipRecord(process, token, electedNanos, end);
  }

  /**
   * What is wrong with leaderships of one election, a line each: in the order of time, each has a
   * larger token than the one before, and begins when that one has ended.
   */
  public static List<String> violations(List<LeadershipRecord> spells) {
    List<LeadershipRecord> ordered =
        spells.stream().sorted(Comparator.comparingLong(LeadershipRecord::electedNanos)).toList();
    List<String> violations = new ArrayList<>();
    for (int i = 1; i < ordered.size(); i++) {
      LeadershipRecord before = ordered.get(i - 1);
      LeadershipRecord next = ordered.get(i);
      if (next.token() <= before.token()) {
        violations.add(next + " followed " + before + ": tokens only grow");
      }
      if (before.endNanos().map(end -> end > next.electedNanos()).orElse(true)) {
        violations.add(
            next + " began before the end of " + before + ": leaderships do not overlap");
      }
    }
    return violations;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s's leadership with token %d", process, token);
  }
}
