package dev.incumbent.gameday.report;

import dev.incumbent.gameday.GameDayReport;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Derives from the timeline who led when. */
final class LeadershipIntervals {
  private LeadershipIntervals() {}

  /**
   * An interval in which a candidate led or was paused.
   *
   * @param end how the leadership ended, or a label for the interval
   */
  record Interval(
      String candidate, long token, Timeline.Span span, OptionalLong promotedNanos, String end) {}

  /** Returns each leadership, from its grant or from when it was first seen. */
  static List<Interval> of(GameDayReport report) {
    List<Interval> all = new ArrayList<>();
    for (TimelineEvent event : report.events()) {
      boolean starts =
          event.kind() == TimelineEvent.Kind.GRANTED || event.kind() == TimelineEvent.Kind.RESYNC;
      boolean known = all.stream().anyMatch(interval -> interval.token() == event.token());
      if (starts && event.token() != 0 && !known) {
        Predicate<TimelineEvent> ended =
            m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == event.token();
        all.add(
            new Interval(
                event.candidate(),
                event.token(),
                new Timeline.Span(event.atNanos(), until(report, ended)),
                promoted(report, event.token()),
                report.events().stream()
                    .filter(ended)
                    .findFirst()
                    .map(TimelineEvent::text)
                    .orElse("still leading")));
      }
    }
    return all;
  }

  private static OptionalLong promoted(GameDayReport report, long token) {
    return report.events().stream()
        .filter(m -> m.kind() == TimelineEvent.Kind.PROMOTED && m.token() == token)
        .mapToLong(TimelineEvent::atNanos)
        .findFirst();
  }

  /** Returns the intervals from each pause of a candidate until it was resumed. */
  static List<Interval> pauses(GameDayReport report) {
    List<Interval> all = new ArrayList<>();
    for (TimelineEvent event : report.events()) {
      if (event.kind() == TimelineEvent.Kind.FAULT && event.text().startsWith("SIGSTOP")) {
        Predicate<TimelineEvent> healed =
            m ->
                m.kind() == TimelineEvent.Kind.HEALED
                    && m.candidate().equals(event.candidate())
                    && m.atNanos() > event.atNanos();
        Timeline.Span span = new Timeline.Span(event.atNanos(), until(report, healed));
        all.add(
            new Interval(event.candidate(), event.token(), span, OptionalLong.empty(), "paused"));
      }
    }
    return all;
  }

  private static long until(GameDayReport report, Predicate<TimelineEvent> end) {
    return report.events().stream()
        .filter(end)
        .mapToLong(TimelineEvent::atNanos)
        .findFirst()
        .orElse(report.frame().toNanos());
  }
}
