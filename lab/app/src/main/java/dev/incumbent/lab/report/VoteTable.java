package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.Wording.name;

import dev.incumbent.lab.simulation.election.Campaign;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.LabRun;
import java.util.List;
import java.util.Locale;

/**
 * Each node's answer to each candidacy after the failure. An election takes milliseconds, which a
 * timeline of 45 s cannot separate.
 */
final class VoteTable {
  private static final int MAX_ROWS = 20;

  private final LabRun run;

  VoteTable(LabRun run) {
    this.run = run;
  }

  /** The table, or nothing if the nodes do not answer candidates themselves. */
  String html() {
    long failureMillis = Explanation.failure(run).map(Event::atMillis).orElse(0L);
    List<Campaign> campaigns =
        Campaign.in(run.events()).stream()
            .filter(campaign -> campaign.start().atMillis() >= failureMillis)
            .toList();
    if (campaigns.stream()
        .flatMap(campaign -> campaign.answers().keySet().stream())
        .noneMatch(site -> site < run.nodes())) {
      return "";
    }
    StringBuilder html = new StringBuilder("<h3>Candidacies after the failure</h3>\n");
    html.append("<table class=\"votes\"><thead><tr><th scope=\"col\">Candidate</th>");
    for (int node = 0; node < run.nodes(); node++) {
      html.append("<th scope=\"col\">").append(name(node)).append("</th>");
    }
    html.append("<th scope=\"col\">Result</th></tr></thead><tbody>\n");
    List<Campaign> shown = campaigns.stream().filter(it -> !it.isPoll(run.findings())).toList();
    if (shown.size() > MAX_ROWS) {
      List<Campaign> first = shown.subList(0, MAX_ROWS);
      shown = shown.stream().filter(it -> it.won() || first.contains(it)).toList();
    }
    shown.forEach(campaign -> html.append(row(campaign)));
    return html + "</tbody></table>\n" + key(shown, campaigns.size() - shown.size());
  }

  private String key(List<Campaign> shown, int omitted) {
    // A phone has no room for the reasons in the table.
    List<String> reasons =
        shown.stream()
            .flatMap(campaign -> campaign.answers().values().stream())
            .filter(answer -> answer.kind() == Kind.MESSAGE_REJECTED)
            .map(answer -> Wording.whyRejected(run, answer))
            .distinct()
            .sorted()
            .toList();
    return "<p class=\"setup\">● vote, %s– no answer.%s</p>\n"
        .formatted(
            reasons.isEmpty() ? "" : "× rejection (" + String.join(", ", reasons) + "), ",
            omitted == 0
                ? ""
                : " Not shown: " + Wording.count(omitted, "other failed attempt") + ".");
  }

  private String row(Campaign campaign) {
    Event start = campaign.start();
    StringBuilder row = new StringBuilder(campaign.won() ? "<tr class=\"won\">" : "<tr>");
    row.append(
        String.format(
            Locale.ROOT,
            "<th scope=\"row\">%s%s <small>%.3f s</small></th>",
            name(start),
            start.token() == 0 ? "" : ", " + Wording.term(run, start),
            start.atMillis() / 1e3));
    for (int node = 0; node < run.nodes(); node++) {
      Event answer = campaign.answers().get(node);
      if (answer == null) {
        row.append("<td>–</td>");
      } else if (answer.kind() == Kind.VOTED) {
        row.append("<td class=\"yes\">●</td>");
      } else {
        row.append(
            "<td class=\"no\">× <small>%s</small></td>"
                .formatted(Wording.whyRejected(run, answer)));
      }
    }
    return row.append("<td>").append(result(campaign)).append("</td></tr>\n").toString();
  }

  private String result(Campaign campaign) {
    if (campaign.end().isEmpty()) {
      return "undecided";
    }
    Event end = campaign.end().get();
    return switch (end.reason()) {
      case NO_MAJORITY -> "no majority";
      case HIGHER_TERM -> "saw a higher " + run.termName();
      case OUTRANKED -> "outranked";
      default -> campaign.won() ? "elected" : "withdrew";
    };
  }
}
