package dev.incumbent.gameday.report;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.gameday.AbortSignal;
import dev.incumbent.gameday.GameDay;
import dev.incumbent.gameday.GameDayReport;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.observation.EnumNames;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.List;

/** Formats a game day as JSON. The fields are documented in {@code docs/reference/json.md}. */
public final class GameDayJson {
  private GameDayJson() {}

  /** Formats the preconditions and steps of a dry run. */
  public static JsonObject plan(GamedayConfig config, GameDay.Plan plan) {
    JsonObject object = new JsonObject();
    object.addProperty("scenario", config.scenario().word());
    object.addProperty("election", config.election().value());
    object.addProperty("dryRun", true);
    object.addProperty("refused", plan.isRefused());
    addPlan(object, plan.checks(), plan.steps());
    return object;
  }

  private static void addPlan(JsonObject object, List<Precondition> checks, List<String> plan) {
    JsonArray preconditions = new JsonArray();
    for (Precondition check : checks) {
      JsonObject entry = new JsonObject();
      entry.addProperty("what", check.name());
      entry.addProperty("ok", check.ok());
      entry.addProperty("words", check.detail());
      preconditions.add(entry);
    }
    object.add("preconditions", preconditions);
    object.add("plan", strings(plan));
  }

  private static JsonArray strings(List<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  public static JsonObject full(GameDayReport report) {
    JsonObject object = new JsonObject();
    object.addProperty("scenario", report.config().scenario().word());
    object.addProperty("election", report.config().election().value());
    object.addProperty("dryRun", false);
    object.addProperty("run", report.run());
    object.addProperty("startedAtMillis", report.startedAt().toEpochMilli());
    object.addProperty("verdict", EnumNames.of(report.verdict()));
    object.add("violations", strings(report.violations()));
    object.addProperty("aborted", report.aborted().map(AbortSignal.Reason::detail).orElse(null));
    object.addProperty("proof", report.proof());
    JsonObject figures = new JsonObject();
    report.measurements().forEach((name, millis) -> figures.addProperty(name + "Millis", millis));
    object.add("figures", figures);
    object.add("rules", rules(report));
    object.add("slos", slos(report));
    object.add("timeline", timeline(report));
    JsonObject leases = new JsonObject();
    report
        .leaseEnds()
        .forEach((token, end) -> leases.addProperty("" + token, report.millisAt(end)));
    object.add("leaseEndsAtMillis", leases);
    addPlan(object, report.checks(), report.plan());
    return object;
  }

  private static JsonArray rules(GameDayReport report) {
    JsonArray rules = new JsonArray();
    for (RuleResult result : report.ruleResults()) {
      JsonObject entry = new JsonObject();
      entry.addProperty("rule", result.rule());
      entry.addProperty("state", EnumNames.of(result.state()));
      entry.addProperty("words", result.detail());
      rules.add(entry);
    }
    return rules;
  }

  private static JsonArray slos(GameDayReport report) {
    JsonArray slos = new JsonArray();
    for (Slos.Outcome slo : report.slos()) {
      JsonObject entry = new JsonObject();
      entry.addProperty("name", slo.name());
      entry.addProperty("broken", slo.broken());
      entry.addProperty("allowedMillis", slo.allowed().toMillis());
      entry.addProperty("worstMillis", slo.worst().toMillis());
      slos.add(entry);
    }
    return slos;
  }

  private static JsonArray timeline(GameDayReport report) {
    JsonArray timeline = new JsonArray();
    for (TimelineEvent event : report.events()) {
      JsonObject entry = new JsonObject();
      entry.addProperty("atMillis", report.millisAt(event.atNanos()));
      entry.addProperty("kind", EnumNames.of(event.kind()));
      entry.addProperty("candidate", event.candidate().isEmpty() ? null : event.candidate());
      entry.addProperty("token", event.token() == 0 ? null : event.token());
      entry.addProperty("text", event.text());
      timeline.add(entry);
    }
    return timeline;
  }
}
