package dev.incumbent.lab.demo;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.history.Verdict;

/** Formats the demo's result as the JSON object that {@code --json} prints last. */
final class DemoJson {
  private DemoJson() {}

  static JsonObject of(Demo.Result result) {
    JsonObject object = new JsonObject();
    JsonArray phases = new JsonArray();
    result.phases().forEach(it -> phases.add(phase(it)));
    object.add("phases", phases);
    Verdict verdict = result.verdict();
    JsonArray tokens = new JsonArray();
    verdict.tokens().forEach(tokens::add);
    object.add("tokens", tokens);
    object.addProperty("staleWritesAttempted", verdict.staleWritesAttempted());
    object.addProperty("staleWritesAccepted", verdict.staleWritesAccepted());
    object.addProperty("acknowledgedLost", verdict.acknowledgedLost());
    object.addProperty("leadershipsLostToCoordinator", result.leadershipsLostToCoordinator());
    object.addProperty("overlaps", verdict.overlaps());
    object.addProperty("verdict", result.clean() ? "clean" : "violated");
    JsonArray violations = new JsonArray();
    verdict.rules().forEach(violations::add);
    object.add("violations", violations);
    return object;
  }

  private static JsonObject phase(Demo.PhaseResult result) {
    JsonObject phase = new JsonObject();
    phase.addProperty("name", result.name());
    phase.addProperty("ok", result.outcome() == Demo.Outcome.OK);
    if (!result.why().isEmpty()) {
      phase.addProperty("why", result.why());
    }
    JsonObject figures = new JsonObject();
    result.figures().forEach((name, figure) -> figures.add(name, figure.toJson()));
    phase.add("figures", figures);
    return phase;
  }
}
