package dev.incumbent.cli.agent;

import static dev.incumbent.cli.agent.OpenApiFile.ROOT;
import static dev.incumbent.cli.agent.OpenApiFile.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class OpenApiFileTest {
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
}
