package dev.incumbent.gameday.report;

import dev.incumbent.gameday.GameDayReport;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.observation.EnumNames;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/**
 * Formats a game day as a self-contained HTML page, without scripts, fonts or external resources.
 * The page is also well-formed XML.
 */
public final class GameDayPage {
  private final GameDayReport report;
  private final StringBuilder html = new StringBuilder();

  public GameDayPage(GameDayReport report) {
    this.report = report;
  }

  public String html() {
    html.append("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n");
    html.append("<meta name=\"viewport\" content=\"width=device-width\"/>\n<title>Game day: ");
    html.append(Markup.escape(title())).append("</title>\n<style>\n").append(style());
    html.append("</style>\n</head>\n<body>\n<main>\n");
    header();
    cards();
    html.append("<section>\n<h2>Timeline</h2>\n").append(new TimelineSvg(report).svg());
    html.append("</section>\n");
    rules();
    plan();
    events();
    footer();
    return html.append("</main>\n</body>\n</html>\n").toString();
  }

  private String title() {
    return report.config().scenario().word() + " of " + report.config().election();
  }

  private static String style() {
    try (InputStream in = GameDayPage.class.getResourceAsStream("report.css")) {
      if (in == null) {
        throw new IllegalStateException("the resource report.css is missing");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void header() {
    String verdict = EnumNames.of(report.verdict());
    html.append("<header>\n<div>\n<p class=\"over\">Incumbent game day</p>\n<h1>");
    html.append(Markup.escape(report.config().scenario().word())).append("</h1>\n<p>Election <b>");
    html.append(Markup.escape(report.config().election().value())).append("</b>, ");
    html.append(
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .format(report.startedAt().atOffset(ZoneOffset.UTC)));
    html.append("; run <code>").append(report.run()).append("</code></p>\n</div>\n");
    html.append("<p class=\"verdict ").append(verdict).append("\">").append(verdict);
    html.append(prefixed(": ", String.join(", ", report.violations())));
    html.append("<small>").append(report.caveat()).append("</small></p>\n</header>\n");
    banners();
  }

  private void banners() {
    report.abortSummary().ifPresent(summary -> banner("Aborted: " + summary));
    report.slos().stream()
        .filter(Slos.Outcome::broken)
        .forEach(slo ->
            banner(
                "SLO violated: "
                    + slo.name()
                    + " took "
                    + slo.worst().toMillis()
                    + " ms, allowed "
                    + slo.allowed().toMillis()
                    + " ms"));
    if (!report.proof().isEmpty()) {
      html.append("<p class=\"proof\">").append(Markup.escape(report.proof())).append("</p>\n");
    }
  }

  private void banner(String detail) {
    html.append("<p class=\"banner\">").append(Markup.escape(detail)).append("</p>\n");
  }

  private void cards() {
    html.append("<dl class=\"cards\">\n");
    for (Map.Entry<String, Long> entry : report.measurements().entrySet()) {
      html.append("<div><dt>").append(Markup.escape(label(entry.getKey()))).append("</dt><dd>");
      html.append(String.format(Locale.ROOT, "%,d", entry.getValue()));
      html.append(" <small>ms</small></dd></div>\n");
    }
    html.append("</dl>\n");
  }

  /** Turns {@code faultToGranted} into {@code fault to granted}. */
  private static String label(String name) {
    return name.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }

  private void rules() {
    html.append("<section>\n<h2>Rules and objectives</h2>\n<table>\n");
    html.append("<tr><th>Rule</th><th>Result</th><th>Observation</th></tr>\n");
    for (RuleResult result : report.ruleResults()) {
      row(result.rule(), result.title(), EnumNames.of(result.state()), result.detail());
    }
    for (Slos.Outcome slo : report.slos()) {
      row(
          "SLO",
          slo.name(),
          slo.broken() ? "broken" : "held",
          slo.worst().toMillis() + " ms, allowed " + slo.allowed().toMillis() + " ms");
    }
    html.append("</table>\n</section>\n");
  }

  private void row(String name, String title, String state, String detail) {
    html.append("<tr><td><b>").append(name).append("</b> ").append(Markup.escape(title));
    html.append("</td><td><span class=\"state ");
    html.append(state).append("\">").append(state).append("</span></td><td>");
    html.append(Markup.escape(detail)).append("</td></tr>\n");
  }

  private void plan() {
    html.append("<section>\n<h2>Plan and preconditions</h2>\n<ol>\n");
    report
        .plan()
        .forEach(step -> html.append("<li>").append(Markup.escape(step)).append("</li>\n"));
    html.append("</ol>\n<table>\n<tr><th>Precondition</th><th>Initial state</th></tr>\n");
    for (Precondition check : report.checks()) {
      html.append("<tr><td>").append(Markup.escape(check.name())).append("</td><td>");
      html.append(Markup.escape(check.detail())).append("</td></tr>\n");
    }
    html.append("</table>\n</section>\n");
  }

  private void events() {
    html.append("<section>\n<h2>Events</h2>\n<table class=\"events\">\n<tr><th>Second</th>");
    html.append("<th>Event</th><th>Candidate</th><th>Token</th><th>Detail</th></tr>\n");
    for (TimelineEvent event : report.events()) {
      String kind = EnumNames.of(event.kind());
      html.append("<tr class=\"").append(kind).append("\"><td>");
      html.append(String.format(Locale.ROOT, "%.3f", report.millisAt(event.atNanos()) / 1000.0));
      html.append("</td><td>")
          .append(kind)
          .append("</td><td>")
          .append(Markup.escape(event.candidate()));
      html.append("</td><td>").append(event.token() == 0 ? "" : event.token()).append("</td><td>");
      html.append(Markup.escape(event.text())).append("</td></tr>\n");
    }
    html.append("</table>\n</section>\n");
  }

  private void footer() {
    html.append("<footer>Times show when the game day observed each event, on one monotonic");
    html.append(" clock. Rules: docs/spec.md. ");
    html.append(
        Markup.escape(report.checks().stream().findFirst().map(Precondition::detail).orElse("")));
    html.append(".</footer>\n");
  }

  private static String prefixed(String prefix, String text) {
    return text.isEmpty() ? "" : prefix + Markup.escape(text);
  }
}
