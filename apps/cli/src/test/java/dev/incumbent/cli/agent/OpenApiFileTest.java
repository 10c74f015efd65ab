package dev.incumbent.cli.agent;

import static dev.incumbent.cli.agent.OpenApiFile.ROOT;
import static dev.incumbent.cli.agent.OpenApiFile.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.incumbent.cli.output.Output;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenApiFileTest {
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

  @Test
  void givesEveryTokenSixtyFourBits() {
    assertThat(
            Pattern.compile("\"token\":\\{[^}]*|[^{]*9007199254740991")
                .matcher(ROOT.toString())
                .results())
        .isNotEmpty()
        .allMatch(it -> it.group().contains("int64"));
  }

  @Test
  void theCheckDetectsAMissingAMistypedAndAnUnknownField() {
    for (String body : List.of("{}", "{token: '1'}", "{token: 1, more: 2}")) {
      JsonElement value = JsonParser.parseString(body);
      assertThatThrownBy(() -> OpenApiFile.check(at(ROOT, "components", "schemas", "Token"), value))
          .isInstanceOf(AssertionError.class);
    }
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
}
