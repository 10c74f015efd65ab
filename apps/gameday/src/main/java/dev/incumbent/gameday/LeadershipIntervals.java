package dev.incumbent.gameday;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Derives from the timeline who led when. */
final class LeadershipIntervals {
  private LeadershipIntervals() {}

  /**
   * A stretch of one candidate's.
   *
   * @param end how it ended, or what it is
   */
  record Held(
      String candidate, long token, Timeline.Span span, OptionalLong promotedNanos, String end) {}

  /** Each leadership, from its grant or from when it was first seen. */
  static List<Held> of(GameDayReport report) {
    List<Held> all = new ArrayList<>();
    for (TimelineEvent event : report.marks()) {
      boolean begins =
          event.kind() == TimelineEvent.Kind.GRANTED || event.kind() == TimelineEvent.Kind.RESYNC;
      boolean known = all.stream().anyMatch(held -> held.token() == event.token());
      if (begins && event.token() != 0 && !known) {
        Predicate<TimelineEvent> ended =
            m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == event.token();
        all.add(
            new Held(
                event.candidate(),
                event.token(),
                new Timeline.Span(event.atNanos(), until(report, ended)),
                promoted(report, event.token()),
                report.marks().stream()
                    .filter(ended)
                    .findFirst()
                    .map(TimelineEvent::text)
                    .orElse("still leading")));
      }
    }
    return all;
  }

  private static OptionalLong promoted(GameDayReport report, long token) {
    return report.marks().stream()
        .filter(m -> m.kind() == TimelineEvent.Kind.PROMOTED && m.token() == token)
        .mapToLong(TimelineEvent::atNanos)
        .findFirst();
  }

  /** The stretches from a fault of a candidate's to when it was undone. */
  static List<Held> pauses(GameDayReport report) {
    List<Held> all = new ArrayList<>();
    for (TimelineEvent event : report.marks()) {
      if (event.kind() == TimelineEvent.Kind.FAULT && event.text().startsWith("SIGSTOP")) {
        Predicate<TimelineEvent> healed =
            m ->
                m.kind() == TimelineEvent.Kind.HEALED
                    && m.candidate().equals(event.candidate())
                    && m.atNanos() > event.atNanos();
        Timeline.Span span = new Timeline.Span(event.atNanos(), until(report, healed));
        all.add(new Held(event.candidate(), event.token(), span, OptionalLong.empty(), "paused"));
      }
    }
    return all;
  }

  private static long until(GameDayReport report, Predicate<TimelineEvent> end) {
    return report.marks().stream()
        .filter(end)
        .mapToLong(TimelineEvent::atNanos)
        .findFirst()
        .orElse(report.frame().toNanos());
  }
}
