package dev.incumbent.lab.bench.driver;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.output.Output;

/**
 * Formats a result as the JSON object that {@code --json} prints last.
 *
 * <p>With {@code --json}, {@code bench} prints one object with {@code name}, {@code unit}, {@code
 * better}, {@code machine}, {@code verdict}, {@code ours} and {@code peers}. Each side has {@code
 * median}, {@code min}, {@code max}, {@code n}, {@code values}, {@code settings} and {@code
 * violations}, {@code p99} from 100 measurements, {@code never} for those that timed out, and
 * {@code beside} for secondary figures. A competitor also has {@code ratio}.
 */
public final class BenchmarkJson {
  private BenchmarkJson() {}

  public static JsonObject of(BenchmarkResult result) {
    JsonObject object = new JsonObject();
    object.addProperty("name", result.benchmark().name());
    object.addProperty("unit", result.benchmark().unit().label());
    object.addProperty("better", Output.word(result.benchmark().unit().better()));
    object.add("ours", system(result.incumbent()));
    JsonArray peers = new JsonArray();
    for (BenchmarkResult.Measured peer : result.peers()) {
      JsonObject entry = system(peer);
      result
          .ratio(peer)
          .ifPresent(ratio -> entry.addProperty("ratio", Math.round(ratio * 100) / 100.0));
      peers.add(entry);
    }
    object.add("peers", peers);
    if (result.slices().isPresent()) {
      JsonArray pairs = new JsonArray();
      for (BenchmarkResult.Pair pair : result.pairs()) {
        JsonObject entry = pair.ratio().toJson();
        entry.addProperty("system", pair.system());
        entry.addProperty("against", pair.against());
        pairs.add(entry);
      }
      object.add("pairedRatios", pairs);
    }
    object.add("machine", result.machine().toJson());
    object.addProperty("verdict", result.clean() ? "clean" : "violated");
    return object;
  }

  private static JsonObject system(BenchmarkResult.Measured measured) {
    JsonObject object = new JsonObject();
    object.addProperty("name", measured.system().name());
    measured.figure().addTo(object);
    object.add("values", values(measured.figure()));
    measured
        .figure()
        .beside()
        .forEach((name, figure) ->
            object.getAsJsonObject("beside").getAsJsonObject(name).add("values", values(figure)));
    JsonObject settings = new JsonObject();
    measured.system().settings().forEach(settings::addProperty);
    object.add("settings", settings);
    JsonArray violations = new JsonArray();
    measured.violations().forEach(violations::add);
    object.add("violations", violations);
    return object;
  }

  /** Every measurement in ascending order, for plotting. */
  private static JsonArray values(Figure figure) {
    JsonArray values = new JsonArray();
    figure.sorted().stream().filter(Double::isFinite).forEach(values::add);
    return values;
  }
}
