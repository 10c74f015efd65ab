package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.Wording.count;
import static dev.incumbent.lab.report.Wording.name;

import dev.incumbent.lab.simulation.election.Campaign;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.LabRun;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The failures and changes of leader in a run, each with the cause that its trace records. */
final class RunSteps {
  private final LabRun run;
  private final List<Campaign> campaigns;
  private final List<Event> staleWrites;
  private final List<Event> rejectedWrites;

  RunSteps(LabRun run) {
    this.run = run;
    campaigns = Campaign.in(run.events());
    staleWrites = run.findings().staleLandings();
    rejectedWrites = run.eventsOf(Kind.WRITE_REJECTED);
  }

  String html() {
    StringBuilder html = new StringBuilder("<h3>What happened</h3>\n<ol class=\"steps\">\n");
    for (Event event : run.events()) {
      String time = Wording.duration(event.atMillis());
      describe(event)
          .ifPresent(text -> html.append("<li><span>%s</span> %s.</li>\n".formatted(time, text)));
    }
    return html.append("</ol>\n").toString();
  }

  private Optional<String> describe(Event event) {
    String node = name(event);
    String store = run.quorums().replicas() == 1 ? "The store" : "A replica";
    return Optional.ofNullable(
        switch (event.kind()) {
          case ELECTED -> node + " was elected" + how(event);
          case STEPPED_DOWN -> node + " stepped down, because " + Wording.whyEnded(run, event);
          case REVOKED ->
              "The coordinator ended the leadership of %s, because %s"
                  .formatted(node, Wording.whyEnded(run, event));
          case CRASHED -> node + " crashed";
          case PAUSED -> node + " was paused";
          case RESUMED -> node + " woke up, still believing that it led";
          case CUT_OFF -> node + " was cut off";
          case RECONNECTED -> node + " was reconnected";
          case CLOCK_SLOWED -> "The clock of " + node + " started to run slow";
          case WRITE_DELAYED -> node + " sent a write, which the network delayed";
          case CLAIM_REJECTED -> store + " rejected the late claim of " + node;
          case WRITE_ACCEPTED -> first(event, staleWrites, store + " accepted a stale write from ");
          case WRITE_REJECTED -> first(event, rejectedWrites, store + " rejected a write from ");
          default -> null;
        });
  }

  /** Describes only the first of a series of writes. */
  private static @Nullable String first(Event event, List<Event> series, String what) {
    if (series.isEmpty() || !series.getFirst().equals(event)) {
      return null;
    }
    long writes = series.stream().mapToLong(Event::write).distinct().count();
    return what + name(event) + (writes == 1 ? "" : ", the first of " + writes);
  }

  private String how(Event elected) {
    String term = elected.token() < 1_000 ? " (" + Wording.term(run, elected) + ")" : "";
    return term
        + campaigns.stream()
            .filter(campaign -> campaign.end().equals(Optional.of(elected)))
            .findFirst()
            .map(this::how)
            .orElse("");
  }

  private String how(Campaign won) {
    if (won.votes() > 0) {
      return " with " + won.votes() + " of " + run.nodes() + " votes";
    }
    long rejections =
        run.eventsOf(Kind.MESSAGE_REJECTED).stream()
            .filter(event -> event.node() == won.start().node())
            .filter(event -> event.atMillis() >= won.start().atMillis())
            .filter(event -> event.atMillis() < won.endMillis())
            .count();
    return " after campaigning for "
        + Wording.duration(won.endMillis() - won.start().atMillis())
        + (rejections == 0 ? "" : ", with " + count((int) rejections, "rejected request"));
  }
}
