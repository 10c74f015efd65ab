package dev.incumbent.gameday;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;

/**
 * Formats a game day as JSON. The fields are documented in {@code docs/operations/game-days.md}.
 */
public final class GameDayJson {
  private GameDayJson() {}

  /** What would be done, or why it is refused. */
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
      JsonObject one = new JsonObject();
      one.addProperty("what", check.what());
      one.addProperty("ok", check.ok());
      one.addProperty("words", check.words());
      preconditions.add(one);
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
    object.addProperty("verdict", EnumWords.of(report.verdict()));
    object.add("violations", strings(report.violations()));
    object.addProperty("aborted", report.aborted().map(AbortSignal.Reason::words).orElse(null));
    object.addProperty("proof", report.proof());
    JsonObject figures = new JsonObject();
    report.figures().forEach((name, millis) -> figures.addProperty(name + "Millis", millis));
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
    for (RuleResult result : report.rulings()) {
      JsonObject one = new JsonObject();
      one.addProperty("rule", result.rule());
      one.addProperty("state", EnumWords.of(result.state()));
      one.addProperty("words", result.words());
      rules.add(one);
    }
    return rules;
  }

  private static JsonArray slos(GameDayReport report) {
    JsonArray slos = new JsonArray();
    for (Slos.Outcome slo : report.slos()) {
      JsonObject one = new JsonObject();
      one.addProperty("name", slo.name());
      one.addProperty("broken", slo.broken());
      one.addProperty("allowedMillis", slo.allowed().toMillis());
      one.addProperty("worstMillis", slo.worst().toMillis());
      slos.add(one);
    }
    return slos;
  }

  private static JsonArray timeline(GameDayReport report) {
    JsonArray timeline = new JsonArray();
    for (TimelineEvent event : report.marks()) {
      JsonObject one = new JsonObject();
      one.addProperty("atMillis", report.millisAt(event.atNanos()));
      one.addProperty("kind", EnumWords.of(event.kind()));
      one.addProperty("candidate", event.candidate().isEmpty() ? null : event.candidate());
      one.addProperty("token", event.token() == 0 ? null : event.token());
      one.addProperty("text", event.text());
      timeline.add(one);
    }
    return timeline;
  }
}
