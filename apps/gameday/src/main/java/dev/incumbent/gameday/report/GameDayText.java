package dev.incumbent.gameday.report;

import dev.incumbent.gameday.GameDay;
import dev.incumbent.gameday.GameDayReport;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.observation.EnumNames;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats a game day as text. */
public final class GameDayText {
  private GameDayText() {}

  /** Formats the preconditions, and the steps if all preconditions hold. */
  public static String plan(GamedayConfig config, GameDay.Plan plan) {
    return plan(config, plan.checks(), plan.steps());
  }

  private static String plan(GamedayConfig config, List<Precondition> checks, List<String> plan) {
    StringBuilder text = new StringBuilder();
    text.append("game day  ").append(config.scenario().word());
    text.append(" of '").append(config.election()).append("'\n");
    for (Precondition check : checks) {
      text.append(check.ok() ? "  ok      " : "  REFUSED ");
      text.append(pad(check.name(), 12)).append(indented(check.detail())).append('\n');
    }
    for (int i = 0; i < plan.size(); i++) {
      text.append("  ").append(i + 1).append(". ").append(plan.get(i)).append('\n');
    }
    return text.toString();
  }

  /** Formats one timeline event, for live output. */
  public static String mark(long startNanos, TimelineEvent event) {
    return String.format(
        Locale.ROOT,
        "%8.3f s  %-10s %s%s%s",
        (event.atNanos() - startNanos) / 1e9,
        EnumNames.of(event.kind()),
        event.candidate().isEmpty() ? "" : "'" + event.candidate() + "' ",
        event.token() == 0 ? "" : "token " + event.token() + " ",
        event.text());
  }

  public static String full(GameDayReport report) {
    StringBuilder text = new StringBuilder(plan(report.config(), report.checks(), report.plan()));
    text.append("timeline\n");
    for (TimelineEvent event : report.events()) {
      text.append(mark(report.frame().fromNanos(), event)).append('\n');
    }
    text.append("measurements\n");
    for (Map.Entry<String, Long> entry : report.measurements().entrySet()) {
      text.append("  ").append(pad(entry.getKey(), 28)).append(entry.getValue()).append(" ms\n");
    }
    ruleResults(text, report);
    report.abortSummary().ifPresent(it -> text.append("ABORTED: ").append(it).append('\n'));
    return text.append(verdict(report)).toString();
  }

  private static void ruleResults(StringBuilder text, GameDayReport report) {
    text.append("rules\n");
    for (RuleResult result : report.ruleResults()) {
      text.append("  ").append(pad(result.rule(), 5));
      text.append(pad(EnumNames.of(result.state()), 12))
          .append(indented(result.detail()))
          .append('\n');
    }
    for (Slos.Outcome slo : report.slos()) {
      text.append("  SLO  ").append(pad(slo.broken() ? "VIOLATED" : "met", 12)).append(slo.name());
      text.append(": ").append(slo.worst().toMillis()).append(" ms, allowed ");
      text.append(slo.allowed().toMillis()).append(" ms\n");
    }
    if (!report.proof().isEmpty()) {
      text.append("proof  ").append(report.proof()).append('\n');
    }
  }

  private static String verdict(GameDayReport report) {
    return "verdict  "
        + EnumNames.of(report.verdict())
        + (report.violations().isEmpty() ? "" : ": " + String.join(", ", report.violations()))
        + (report.sloBroken() ? ", an SLO was violated" : "")
        + (report.caveat().isEmpty() ? "" : "; " + report.caveat());
  }

  /** Sets off a command's output, so that none of its lines looks like one of the report. */
  private static String indented(String detail) {
    return detail.replace("\n", "\n    | ");
  }

  private static String pad(String text, int width) {
    return text + " ".repeat(Math.max(1, width - text.length()));
  }
}
