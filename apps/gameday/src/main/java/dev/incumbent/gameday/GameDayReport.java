package dev.incumbent.gameday;

import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.gameday.observation.TimelineEvent;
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
public record GameDayReport(
    String run,
    Instant startedAt,
    GamedayConfig config,
    List<Precondition> checks,
    List<String> plan,
    Timeline.Span frame,
    List<TimelineEvent> events,
    List<Timeline.Span> leaderless,
    SortedMap<Long, Long> leaseEnds,
    List<RuleResult> ruleResults,
    Map<String, Long> measurements,
    List<Slos.Outcome> slos,
    String proof,
    Optional<AbortSignal.Reason> aborted) {

  /** The overall result. */
  public enum Verdict {
    CLEAN,
    VIOLATED,
    /** The game day was aborted, or the observations did not decide every rule. */
    INCOMPLETE
  }

  public Verdict verdict() {
    if (!violations().isEmpty()) {
      return Verdict.VIOLATED;
    }
    boolean undecided =
        ruleResults.stream().anyMatch(r -> r.state() == RuleResult.State.NOT_JUDGED);
    return undecided || aborted.isPresent() ? Verdict.INCOMPLETE : Verdict.CLEAN;
  }

  /** Returns the ids of the violated rules. */
  public List<String> violations() {
    return ruleResults.stream()
        .filter(r -> r.state() == RuleResult.State.VIOLATED)
        .map(RuleResult::rule)
        .distinct()
        .toList();
  }

  public boolean sloBroken() {
    return slos.stream().anyMatch(Slos.Outcome::broken);
  }

  /** Whether a rule or an SLO was violated. */
  public boolean isViolated() {
    return verdict() == Verdict.VIOLATED || sloBroken();
  }

  /** Whether the scenario ran to its end, and every rule was checked and held. */
  public boolean isClean() {
    return verdict() == Verdict.CLEAN;
  }

  /** Why the game day was aborted, if it was. */
  public Optional<AbortCause> abortCause() {
    return aborted.map(AbortSignal.Reason::cause);
  }

  /** Says why the game day was aborted, and what is known to have been undone. */
  public Optional<String> abortSummary() {
    List<String> undone =
        events.stream()
            .filter(event -> event.kind() == TimelineEvent.Kind.HEALED)
            .map(TimelineEvent::text)
            .toList();
    String summary =
        undone.isEmpty() ? "no fault is known to be undone" : String.join("; ", undone);
    return aborted.map(reason -> reason.detail() + "; " + summary);
  }

  /** Returns a suffix for the verdict, unless the user's check ran after the fault. */
  public String caveat() {
    boolean checked = ruleResults.stream().anyMatch(r -> r.rule().equals(RuleResult.DATA));
    return checked ? "" : "the application's data was not checked";
  }

  public long millisAt(long nanos) {
    return (nanos - frame.fromNanos()) / 1_000_000;
  }

  /** Returns the length of the longest span. */
  static Duration longest(List<Timeline.Span> spans) {
    return Duration.ofNanos(spans.stream().mapToLong(Timeline.Span::nanos).max().orElse(0));
  }

  /** Returns the time from each grant to its promotion, its end, or the end of the game day. */
  static List<Timeline.Span> promotions(List<TimelineEvent> events, long endNanos) {
    List<Timeline.Span> spans = new ArrayList<>();
    for (TimelineEvent grant : events) {
      if (grant.kind() == TimelineEvent.Kind.GRANTED) {
        long until =
            events.stream()
                .filter(m -> m.token() == grant.token())
                .filter(m ->
                    m.kind() == TimelineEvent.Kind.PROMOTED || m.kind() == TimelineEvent.Kind.ENDED)
                .mapToLong(TimelineEvent::atNanos)
                .findFirst()
                .orElse(endNanos);
        spans.add(new Timeline.Span(grant.atNanos(), until));
      }
    }
    return spans;
  }
}
