package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.TimelineCanvas.BAR_HEIGHT;
import static dev.incumbent.lab.report.TimelineCanvas.BAR_TOP;
import static dev.incumbent.lab.report.TimelineCanvas.LANE;
import static dev.incumbent.lab.report.TimelineCanvas.LEFT_PERCENT;
import static dev.incumbent.lab.report.TimelineCanvas.MIDDLE;
import static dev.incumbent.lab.report.TimelineCanvas.format;
import static dev.incumbent.lab.report.TimelineCanvas.width;
import static dev.incumbent.lab.report.TimelineCanvas.x;
import static dev.incumbent.lab.simulation.election.ElectionTrace.END_MILLIS;

import dev.incumbent.lab.report.TimelineCanvas.Mark;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.Findings.Period;
import dev.incumbent.lab.simulation.election.LabRun;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Draws a run, with a lane for each node and for each replica of the store. */
final class TimelineSvg {
  private static final int AXIS = 24;
  private static final int PICTURE_WIDTH = 760;
  private static final Set<Kind> STORE_ANSWERS =
      Set.of(Kind.CLAIM_ACCEPTED, Kind.CLAIM_REJECTED, Kind.WRITE_ACCEPTED, Kind.WRITE_REJECTED);

  private final LabRun run;
  private final int lanes;
  private final String storeName;
  private final TimelineCanvas canvas = new TimelineCanvas();

  /** The timeline and its legend, for a page that includes the timeline's style sheets. */
  static String html(LabRun run) {
    return new TimelineSvg(run, true, "store").html();
  }

  /**
   * The leaders and the store, without the elections, as a file of its own. It is for Concepts,
   * where "store" means a coordinator.
   */
  static String picture(LabRun run) {
    return new TimelineSvg(run, false, "database").picture();
  }

  private TimelineSvg(LabRun run, boolean elections, String storeName) {
    this.run = run;
    this.storeName = storeName;
    lanes = run.nodes() + run.quorums().replicas();
    run.findings().gaps().forEach(period -> band(Mark.GAP, period));
    run.findings().overlaps().forEach(period -> band(Mark.OVERLAP, period));
    grid();
    ElectionMarks marks = new ElectionMarks(run, canvas);
    if (elections) {
      marks.drawBelow();
    }
    List<Event> events = run.events();
    for (int i = 0; i < events.size(); i++) {
      nodeEvent(events.get(i), events.subList(i + 1, events.size()));
    }
    for (int replica = 0; replica < run.quorums().replicas(); replica++) {
      storeLane(replica);
    }
    if (elections) {
      marks.drawAbove();
    }
  }

  private String html() {
    String legend =
        canvas.used().stream()
            .map(mark ->
                format(
                    "<li><svg width=\"12\" height=\"12\" aria-hidden=\"true\">%s</svg>%s</li>",
                    mark.swatch(0, 0), mark.label))
            .collect(Collectors.joining());
    return format(
        """
        <svg class="timeline" width="100%%" height="%d" role="img" aria-label="%s">
        %s</svg>
        <ul class="legend timeline">%s</ul>
        """,
        lanes * LANE + AXIS, Explanation.of(run), canvas.shapes(), legend);
  }

  private String picture() {
    int height = lanes * LANE + AXIS + 32;
    StringBuilder legend = new StringBuilder();
    int x = (int) (PICTURE_WIDTH * LEFT_PERCENT / 100);
    for (Mark mark : canvas.used()) {
      legend.append(mark.swatch(x, height - 22));
      legend.append(format("<text x=\"%d\" y=\"%d\">%s</text>\n", x + 17, height - 12, mark.label));
      x += 36 + 7 * mark.label.length();
    }
    return format(
        """
        <svg xmlns="http://www.w3.org/2000/svg" class="timeline" role="img"
         width="%d" height="%d" viewBox="0 0 %1$d %2$d">
        <title>%s</title>
        <style>
        %s</style>
        <rect class="paper" width="100%%" height="100%%"/>
        %s%s</svg>
        """,
        PICTURE_WIDTH,
        height,
        Explanation.of(run),
        Assets.read("timeline.css"),
        canvas.shapes(),
        legend);
  }

  private void grid() {
    for (int lane = 0; lane < lanes; lane++) {
      int y = lane * LANE + MIDDLE;
      canvas.draw(
          "<text x=\"10%%\" dx=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>",
          lane < run.nodes() ? -3 : 0, y + 4, laneName(lane));
      canvas.draw("<line x1=\"%s\" x2=\"%s\" y1=\"%d\" y2=\"%3$d\"/>", x(0), x(END_MILLIS), y);
    }
    for (long millis = 0; millis <= END_MILLIS; millis += 10_000) {
      canvas.draw("<line x1=\"%s\" x2=\"%1$s\" y2=\"%d\"/>", x(millis), lanes * LANE + 4);
      canvas.draw(
          "<text x=\"%s\" y=\"%d\" text-anchor=\"middle\">%d s</text>",
          x(millis), lanes * LANE + 18, millis / 1_000);
    }
  }

  private String laneName(int lane) {
    if (lane < run.nodes()) {
      return Wording.name(lane);
    }
    return run.quorums().replicas() == 1 ? storeName : "r" + (lane - run.nodes() + 1);
  }

  private void nodeEvent(Event event, List<Event> later) {
    int top = event.node() * LANE;
    switch (event.kind()) {
      case ELECTED ->
          state(
              Mark.LEADS,
              until(event, later, Kind.STEPPED_DOWN, Kind.CRASHED),
              event.node(),
              Wording.term(run, event));
      case PAUSED -> state(Mark.STOPPED, until(event, later, Kind.RESUMED), event.node(), "paused");
      case CRASHED -> state(Mark.STOPPED, until(event, later), event.node(), "dead");
      case CUT_OFF -> canvas.bar(Mark.CUT, until(event, later, Kind.RECONNECTED), top + 26, 4);
      case CLOCK_SLOWED -> canvas.bar(Mark.SLOW, until(event, later), top + 3, 3);
      case WRITE_DELAYED, RESUMED -> lateRequest(event, later);
      default -> {}
    }
  }

  private void state(Mark mark, Period period, int node, String label) {
    canvas.bar(mark, period, node * LANE + BAR_TOP, BAR_HEIGHT);
    canvas.label("label", period, node, label);
  }

  /** Joins the sending of a delayed or paused write or claim to its arrival at the store. */
  private void lateRequest(Event sent, List<Event> later) {
    later.stream()
        .filter(event -> event.node() == sent.node() && STORE_ANSWERS.contains(event.kind()))
        .findFirst()
        .ifPresent(arrival ->
            canvas.draw(
                "<line class=\"flight\" x1=\"%s\" y1=\"%d\" x2=\"%s\" y2=\"%d\"/>",
                x(sent.atMillis()),
                sent.node() * LANE + 25,
                x(arrival.atMillis()),
                run.nodes() * LANE + 4));
  }

  /** From an event to the same node's next event of one of these kinds, or to the end. */
  private static Period until(Event start, List<Event> later, Kind... ends) {
    long end =
        later.stream()
            .filter(event -> event.node() == start.node() && List.of(ends).contains(event.kind()))
            .mapToLong(Event::atMillis)
            .findFirst()
            .orElse(END_MILLIS);
    return new Period(start.atMillis(), end);
  }

  private void storeLane(int replica) {
    int top = (run.nodes() + replica) * LANE;
    List<Event> events = run.events().stream().filter(it -> it.replica() == replica).toList();
    List<Event> stale = events.stream().filter(run.findings().staleLandings()::contains).toList();
    ticks(Mark.WRITE, ofKind(events, Kind.WRITE_ACCEPTED), top + 11, 10);
    ticks(Mark.CLAIM, ofKind(events, Kind.CLAIM_ACCEPTED), top + 4, 24);
    ticks(Mark.REJECTED, ofKind(events, Kind.WRITE_REJECTED, Kind.CLAIM_REJECTED), top + 13, 17);
    ticks(Mark.STALE, stale, top + 2, 19);
  }

  private static List<Event> ofKind(List<Event> events, Kind... kinds) {
    return events.stream().filter(event -> List.of(kinds).contains(event.kind())).toList();
  }

  /** A path cannot use percentages, so it is stretched from a box that is measured in time. */
  private void ticks(Mark mark, List<Event> events, int y, int height) {
    if (events.isEmpty()) {
      return;
    }
    canvas.use(mark);
    canvas.draw(
        "<svg x=\"%s\" y=\"%d\" width=\"%s\" height=\"%d\" viewBox=\"0 0 %d 1\""
            + " preserveAspectRatio=\"none\"><path class=\"%s\" d=\"%s\"/></svg>",
        x(0),
        y,
        width(END_MILLIS),
        height,
        END_MILLIS,
        mark.css(),
        events.stream().map(it -> "M" + it.atMillis() + " 0v1").collect(Collectors.joining()));
  }

  private void band(Mark mark, Period period) {
    canvas.bar(mark, period, 0, run.nodes() * LANE);
  }
}
