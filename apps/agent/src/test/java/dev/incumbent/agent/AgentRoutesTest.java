package dev.incumbent.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.output.Output;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The routes, states and reasons against {@code openapi.json}. */
class AgentRoutesTest {
  private static final JsonElement ROOT =
      JsonParser.parseReader(
          new InputStreamReader(
              AgentRoutes.class.getResourceAsStream("openapi.json"), StandardCharsets.UTF_8));

  @Test
  void describesExactlyTheEndpoints() {
    Stream<String> described =
        at(ROOT, "paths").entrySet().stream()
            .flatMap(it -> at(it.getValue()).keySet().stream().map(m -> m + " " + it.getKey()));
    assertThat(new AgentRoutes(null, null, null).endpoints())
        .map(it -> it.method().toLowerCase(Locale.ROOT) + " " + it.path())
        .containsExactlyInAnyOrderElementsOf(described.toList());
  }

  @Test
  void listsExactlyTheStatesAndReasons() {
    assertThat(words("state")).isEqualTo(words(RemoteCandidacy.State.values()));
    assertThat(words("reason")).isEqualTo(words(RemoteCandidacy.Reason.values()));
  }

  private static List<String> words(Enum<?>[] values) {
    return Stream.of(values).map(Output::word).toList();
  }

  private static List<String> words(String field) {
    return at(ROOT, "components", "schemas", "Candidacy", "properties", field)
        .getAsJsonArray("enum")
        .asList()
        .stream()
        .filter(it -> !it.isJsonNull())
        .map(JsonElement::getAsString)
        .toList();
  }

  private static JsonObject at(JsonElement from, String... keys) {
    JsonObject object = from.getAsJsonObject();
    for (String key : keys) {
      object = object.getAsJsonObject(key);
    }
    return object;
  }
}
