package dev.incumbent.lab.bench.driver;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.output.Output;
import dev.incumbent.lab.Figure;

/** A comparison's result as the one object that {@code --json} ends with. */
public final class BenchmarkJson {
  private BenchmarkJson() {}

  public static JsonObject of(BenchmarkResult result) {
    JsonObject object = new JsonObject();
    object.addProperty("name", result.benchmark().word());
    object.addProperty("unit", result.benchmark().unit().word());
    object.addProperty("better", Output.word(result.benchmark().unit().better()));
    object.add("ours", side(result.ours()));
    JsonArray peers = new JsonArray();
    for (BenchmarkResult.Measured peer : result.peers()) {
      JsonObject one = side(peer);
      result
          .ratio(peer)
          .ifPresent(ratio -> one.addProperty("ratio", Math.round(ratio * 100) / 100.0));
      peers.add(one);
    }
    object.add("peers", peers);
    object.add("machine", result.machine().toJson());
    object.addProperty("verdict", result.clean() ? "clean" : "violated");
    return object;
  }

  private static JsonObject side(BenchmarkResult.Measured measured) {
    JsonObject object = new JsonObject();
    object.addProperty("name", measured.side().name());
    measured.figure().addTo(object);
    object.add("values", values(measured.figure()));
    measured
        .figure()
        .beside()
        .forEach(
            (name, figure) ->
                object
                    .getAsJsonObject("beside")
                    .getAsJsonObject(name)
                    .add("values", values(figure)));
    JsonObject settings = new JsonObject();
    measured.side().settings().forEach(settings::addProperty);
    object.add("settings", settings);
    JsonArray violations = new JsonArray();
    measured.violations().forEach(violations::add);
    object.add("violations", violations);
    return object;
  }

  /** Every measurement, the least first: for whoever wants to draw them. */
  private static JsonArray values(Figure figure) {
    JsonArray values = new JsonArray();
    figure.sorted().stream().filter(Double::isFinite).forEach(values::add);
    return values;
  }
}
