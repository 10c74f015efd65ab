package dev.incumbent.lab.report;

import dev.incumbent.lab.report.Conclusions.Conclusion;
import dev.incumbent.lab.report.Conclusions.Position;
import dev.incumbent.lab.simulation.election.Algorithm;
import dev.incumbent.lab.simulation.election.FailureMode;
import dev.incumbent.lab.simulation.election.Findings;
import dev.incumbent.lab.simulation.election.LabRun;
import dev.incumbent.lab.simulation.election.Quorums;
import dev.incumbent.output.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs every cell of the lab with one seed, and renders the results as one HTML page. All of its
 * text is the lab's own, so nothing is escaped.
 */
public final class LabReport {
  private final long seed;
  private final List<Cell> cells = new ArrayList<>();
  private final Map<Position, Cell> matrix = new HashMap<>();
  private final StringBuilder rows = new StringBuilder();
  private final StringBuilder lateClaims = new StringBuilder();
  private final StringBuilder quorums = new StringBuilder();

  /** Runs all simulations. */
  public LabReport(long seed) {
    this.seed = seed;
    for (Algorithm algorithm : Algorithm.values()) {
      if (algorithm.runsUnfenced()) {
        addRow(algorithm, false);
      }
      addRow(algorithm, true);
    }
    addLateClaim(Algorithm.LEASE);
    addLateClaim(Algorithm.REDLOCK);
    addPromotion(Quorums.INTERSECTING);
    addPromotion(Quorums.DISJOINT);
  }

  public List<Cell> cells() {
    return List.copyOf(cells);
  }

  Map<Position, Cell> matrix() {
    return Map.copyOf(matrix);
  }

  /** The page, which loads nothing else. */
  public String html() {
    return Assets.read("report.html")
        .replace(
            "/*styles*/",
            Assets.read("report.css") + Assets.read("timeline.css") + Assets.read("election.css"))
        .replace(
            "{conclusions}", join(new Conclusions(matrix).all().stream(), LabReport::conclusion))
        .replace("{seed}", Long.toString(seed))
        .replace(
            "{columns}",
            join(
                Stream.of(FailureMode.values()), it -> "<th scope=\"col\">" + it.title() + "</th>"))
        .replace("{rows}", rows)
        .replace("{claims}", lateClaims)
        .replace("{quorums}", quorums)
        .replace(
            "{algorithms}",
            join(Stream.of(Algorithm.values()), it -> definition(it.title(), it.description())))
        .replace(
            "{failures}",
            join(Stream.of(FailureMode.values()), it -> definition(it.title(), it.description())))
        .replace("{dialogs}", join(cells.stream(), LabReport::dialog));
  }

  private void addRow(Algorithm algorithm, boolean fenced) {
    String store = fenced ? "fenced" : "no fence";
    String kind = algorithm.isProduction() ? "production code" : "model";
    rows.append(
        "<tr class=\"%s\"><th scope=\"row\">%s <small>%s · %s</small></th>\n"
            .formatted(
                algorithm.isProduction() ? "production" : "model", algorithm.title(), store, kind));
    for (FailureMode failure : FailureMode.values()) {
      rows.append("<td data-failure=\"").append(failure.title()).append("\">");
      Optional<String> whyNot = algorithm.whyNot(failure);
      if (whyNot.isPresent()) {
        rows.append("<p class=\"absent\">").append(whyNot.get()).append("</p>");
      } else {
        String id = Output.word(algorithm) + (fenced ? "-fenced-" : "-") + Output.word(failure);
        String title = "%s, %s (%s): %s".formatted(algorithm.title(), store, kind, failure.title());
        String setup = failure.description() + "</p><p>" + algorithm.description();
        LabRun run = LabRun.play(algorithm, fenced, failure, seed);
        Cell cell = add(new Cell(id, title, setup, run));
        matrix.put(new Position(algorithm, fenced, failure), cell);
        rows.append(button(cell));
      }
      rows.append("</td>\n");
    }
    rows.append("</tr>\n");
  }

  private void addLateClaim(Algorithm algorithm) {
    String id = Output.word(algorithm) + "-late-claim";
    String title = algorithm.title() + ", fenced (model): Late claim";
    String setup =
        "The first leader is paused for 15 s, between its election and its claim.</p><p>"
            + algorithm.description();
    Cell cell = add(new Cell(id, title, setup, LabRun.claimLate(algorithm, seed)));
    lateClaims.append(card(algorithm.title(), cell));
  }

  private void addPromotion(Quorums sizes) {
    String title =
        "%s replicas, claim %s, write %s".formatted(sizes.replicas(), sizes.claim(), sizes.write());
    String setup =
        "n2 claims with a larger token, but for 10 s reaches only "
            + sizes.claim()
            + " replicas, too few to complete a write of its own. n1 reaches all of them, and keeps"
            + " writing. The other replicas learn the new token when n2's writes reach them.";
    LabRun run = LabRun.promoteByQuorum(sizes, seed);
    Cell cell = add(new Cell("quorum-" + sizes.claim(), title + " (model)", setup, run));
    quorums.append(card(title, cell));
  }

  private static String conclusion(Conclusion conclusion) {
    return """
    <li><div><h2>%s</h2><p>%s</p>
    <p>See the run: %s<br>Compare with: %s</p></div>
    <figure><figcaption>%s</figcaption>
    %s</figure></li>
    """
        .formatted(
            conclusion.headline(),
            conclusion.text(),
            link(conclusion.shown()),
            link(conclusion.contrast()),
            conclusion.shown().title(),
            TimelineSvg.html(conclusion.shown().run()));
  }

  private static String link(Cell cell) {
    return "<a href=\"#%s\" aria-haspopup=\"dialog\">%s</a>".formatted(cell.id(), cell.title());
  }

  private static String card(String heading, Cell cell) {
    return "<div><h3>%s</h3>%s<p>%s</p></div>\n"
        .formatted(heading, button(cell), Explanation.of(cell.run()));
  }

  private Cell add(Cell cell) {
    cells.add(cell);
    return cell;
  }

  private static String button(Cell cell) {
    Findings findings = cell.run().findings();
    boolean overlap = findings.twoLeadersMillis() > 0;
    boolean stuck = findings.endsWithoutLeader();
    String noLeader = (stuck ? "≥ " : "") + Wording.duration(findings.noLeaderMillis());
    boolean lockedOut = findings.currentRejected() > 0;
    String severity =
        overlap || stuck || lockedOut || findings.stalePartial() > 0 ? "warning" : "safe";
    return "<button class=\"%s\" data-opens=\"%s\" aria-haspopup=\"dialog\">%s%s%s%s%s</button>"
        .formatted(
            findings.staleAccepted() > 0 ? "harm" : severity,
            cell.id(),
            result(
                "Two leaders",
                overlap ? Wording.duration(findings.twoLeadersMillis()) : "no",
                overlap),
            result("Stale write", staleWrites(findings), findings.staleAccepted() > 0),
            lockedOut ? result("Current leader", "locked out", true) : "",
            result("No leader", noLeader, stuck),
            result("Messages", Integer.toString(findings.messages()), false));
  }

  private static String staleWrites(Findings findings) {
    if (findings.staleAccepted() > 0) {
      return "accepted";
    }
    if (findings.stalePartial() > 0) {
      return "partial";
    }
    return findings.staleRejected() > 0 ? "rejected" : "none";
  }

  private static String result(String name, String value, boolean alarming) {
    return "<span>%1$s <%2$s>%3$s</%2$s></span> ".formatted(name, alarming ? "strong" : "b", value);
  }

  private static String dialog(Cell cell) {
    return """
    <dialog id="%1$s" closedby="any" aria-labelledby="%1$s-title">
    <form method="dialog"><h2 id="%1$s-title">%2$s</h2><button>Close</button></form>
    <p class="explanation">%3$s</p>
    %4$s%5$s%6$s<h3>Setup</h3>
    <div class="setup"><p>%7$s</p></div>
    </dialog>
    """
        .formatted(
            cell.id(),
            cell.title(),
            Explanation.of(cell.run()),
            TimelineSvg.html(cell.run()),
            new RunSteps(cell.run()).html(),
            new VoteTable(cell.run()).html(),
            cell.setup());
  }

  private static String definition(String term, String text) {
    return "<dt>" + term + "</dt><dd>" + text + "</dd>";
  }

  private static <T> String join(Stream<T> items, Function<T, String> html) {
    return items.map(html).collect(Collectors.joining("\n"));
  }
}
