package dev.incumbent.cli.gameday;

import dev.incumbent.cli.ExitCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The results of a game day.
 *
 * @param startedAt on this machine's wall clock, for display
 * @param frame from the first event to the last, on {@code System.nanoTime}
 * @param leaseEnds when each leadership's lease would have expired, by token
 */
record GameDayReport(
    String run,
    Instant startedAt,
    GamedayConfig config,
    List<Precondition> checks,
    List<String> plan,
    Timeline.Span frame,
    List<TimelineEvent> marks,
    List<Timeline.Span> leaderless,
    SortedMap<Long, Long> leaseEnds,
    List<RuleResult> rulings,
    Map<String, Long> figures,
    List<Slos.Outcome> slos,
    String proof,
    Optional<AbortSignal.Reason> aborted) {

  /** What it came to. */
  enum Verdict {
    CLEAN,
    VIOLATED,
    /** It was aborted, or what was seen did not decide every rule. */
    INCOMPLETE
  }

  Verdict verdict() {
    if (!violations().isEmpty()) {
      return Verdict.VIOLATED;
    }
    boolean undecided = rulings.stream().anyMatch(r -> r.state() == RuleResult.State.NOT_JUDGED);
    return undecided || aborted.isPresent() ? Verdict.INCOMPLETE : Verdict.CLEAN;
  }

  /** The ids of the rules that were violated. */
  List<String> violations() {
    return rulings.stream()
        .filter(r -> r.state() == RuleResult.State.VIOLATED)
        .map(RuleResult::rule)
        .distinct()
        .toList();
  }

  boolean sloBroken() {
    return slos.stream().anyMatch(Slos.Outcome::broken);
  }

  int exitCode() {
    if (verdict() == Verdict.VIOLATED || sloBroken()) {
      return ExitCode.NO;
    }
    return aborted
        .map(AbortSignal.Reason::exitCode)
        .orElse(verdict() == Verdict.CLEAN ? ExitCode.DONE : ExitCode.NO);
  }

  long millisAt(long nanos) {
    return (nanos - frame.fromNanos()) / 1_000_000;
  }

  /** The longest of these. */
  static Duration longest(List<Timeline.Span> spans) {
    return Duration.ofNanos(spans.stream().mapToLong(Timeline.Span::nanos).max().orElse(0));
  }

  /** From each grant to its promotion, or its end, or the end of the game day. */
  static List<Timeline.Span> promotions(List<TimelineEvent> marks, long endNanos) {
    List<Timeline.Span> spans = new ArrayList<>();
    for (TimelineEvent grant : marks) {
      if (grant.kind() == TimelineEvent.Kind.GRANTED) {
        long until =
            marks.stream()
                .filter(m -> m.token() == grant.token())
                .filter(
                    m ->
                        m.kind() == TimelineEvent.Kind.PROMOTED
                            || m.kind() == TimelineEvent.Kind.ENDED)
                .mapToLong(TimelineEvent::atNanos)
                .findFirst()
                .orElse(endNanos);
        spans.add(new Timeline.Span(grant.atNanos(), until));
      }
    }
    return spans;
  }
}
