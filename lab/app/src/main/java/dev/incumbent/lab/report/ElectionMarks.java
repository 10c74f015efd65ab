package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.TimelineCanvas.BAR_HEIGHT;
import static dev.incumbent.lab.report.TimelineCanvas.BAR_TOP;
import static dev.incumbent.lab.report.TimelineCanvas.LANE;
import static dev.incumbent.lab.report.TimelineCanvas.MIDDLE;
import static dev.incumbent.lab.report.TimelineCanvas.x;
import static dev.incumbent.lab.report.Wording.at;
import static dev.incumbent.lab.report.Wording.name;

import dev.incumbent.lab.report.TimelineCanvas.Mark;
import dev.incumbent.lab.simulation.election.Campaign;
import dev.incumbent.lab.simulation.election.ElectionTrace;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.Findings.Period;
import dev.incumbent.lab.simulation.election.LabRun;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Draws a run's elections on its timeline: candidacies, terms, votes and rejected messages. */
final class ElectionMarks {
  /** A node's rejections within this time share one mark. */
  private static final long BURST_MILLIS = 900;

  /** The time that a mark with a number covers on a phone. */
  private static final long COUNT_MILLIS = 3_000;

  private final LabRun run;
  private final TimelineCanvas canvas;
  private final List<Campaign> campaigns;

  /** The answers to polls, whose details would hide the elections that matter. */
  private final Set<Event> routine = new HashSet<>();

  ElectionMarks(LabRun run, TimelineCanvas canvas) {
    this.run = run;
    this.canvas = canvas;
    campaigns = Campaign.in(run.events());
    campaigns.stream()
        .filter(campaign -> campaign.isPoll(run.findings()))
        .forEach(poll -> routine.addAll(poll.answers().values()));
  }

  /** Draws what the bars of leaders and of stopped nodes may cover. */
  void drawBelow() {
    for (Campaign campaign : campaigns) {
      Event start = campaign.start();
      Period period = new Period(start.atMillis(), campaign.endMillis());
      canvas.bar(Mark.CANDIDATE, period, start.node() * LANE + BAR_TOP, BAR_HEIGHT);
      String label = start.token() == 0 ? "candidate" : Wording.term(run, start);
      canvas.label("label", period, start.node(), label);
    }
    for (int node = 0; node < run.nodes(); node++) {
      adoptedTerms(node);
    }
  }

  void drawAbove() {
    List<Event> votes =
        run.eventsOf(Kind.VOTED).stream().filter(vote -> !routine.contains(vote)).toList();
    votes.stream().filter(vote -> vote.peer() != vote.node()).forEach(this::voteLine);
    votes.forEach(this::voteDot);
    for (int node = 0; node < run.nodes(); node++) {
      rejections(of(node, Kind.MESSAGE_REJECTED));
    }
  }

  private void adoptedTerms(int node) {
    List<Event> changes =
        of(node, Kind.TERM_ADOPTED, Kind.CAMPAIGNED, Kind.ELECTED, Kind.PAUSED, Kind.CRASHED);
    for (int i = 0; i < changes.size(); i++) {
      Event change = changes.get(i);
      if (change.kind() == Kind.TERM_ADOPTED) {
        long end =
            i + 1 < changes.size() ? changes.get(i + 1).atMillis() : ElectionTrace.END_MILLIS;
        canvas.label("term", new Period(change.atMillis(), end), node, Wording.term(run, change));
      }
    }
  }

  private void voteLine(Event vote) {
    canvas.draw(
        "<line class=\"vote\" x1=\"%s\" x2=\"%1$s\" y1=\"%d\" y2=\"%d\"/>",
        x(vote.atMillis()), vote.peer() * LANE + MIDDLE, vote.node() * LANE + MIDDLE);
  }

  private void voteDot(Event vote) {
    canvas.use(Mark.VOTE);
    canvas.draw(
        "<circle class=\"vote\" cx=\"%s\" cy=\"%d\" r=\"4\"><title>%s voted for %s%s</title></circle>",
        x(vote.atMillis()),
        vote.peer() * LANE + MIDDLE,
        name(vote.peer()),
        vote.peer() == vote.node() ? "itself" : name(vote),
        at(vote));
  }

  private void rejections(List<Event> rejections) {
    int next = 0;
    while (next < rejections.size()) {
      Event first = rejections.get(next);
      List<Event> burst =
          rejections.stream()
              .skip(next)
              .takeWhile(event -> event.atMillis() < first.atMillis() + BURST_MILLIS)
              .toList();
      next += burst.size();
      canvas.use(Mark.DENIED);
      canvas.draw(
          "<text class=\"denied\" x=\"%s\" y=\"%d\">×%s<title>%s rejected%s by %s: %s</title></text>",
          x(first.atMillis()),
          first.node() * LANE + 39,
          burst.size() > 1 && hasRoom(burst, rejections) ? burst.size() : "",
          Wording.count(burst.size(), "message"),
          at(first),
          Wording.list(burst.stream().map(it -> name(it.peer())).distinct().sorted().toList()),
          Wording.list(burst.stream().map(it -> Wording.whyRejected(run, it)).distinct().toList()));
    }
  }

  private static boolean hasRoom(List<Event> burst, List<Event> all) {
    long atMillis = burst.getFirst().atMillis();
    return all.stream().filter(it -> Math.abs(it.atMillis() - atMillis) < COUNT_MILLIS).count()
        == burst.size();
  }

  private List<Event> of(int node, Kind... kinds) {
    return run.eventsOf(kinds).stream().filter(event -> event.node() == node).toList();
  }
}
