package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class AccountsTest {
  @Test
  @Tag("client")
  void sharesForwardsAndDrains() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    Accounts.run(new PrintStream(out, true, StandardCharsets.UTF_8));

    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .containsExactly(
            "a owns [0, 1, 2, 3, 4, 5, 6, 7]",
            "b has joined, and owns [4, 5, 6, 7]",
            "a forwards account 7 to http://b:8080",
            "b has drained, and a owns [0, 1, 2, 3, 4, 5, 6, 7]");
  }

  @Test
  void isTheExampleOfTheGuide() throws IOException {
    String source = Files.readString(Path.of("src/main/java/dev/incumbent/examples/Accounts.java"));
    String snippet =
        source.substring(source.indexOf("// docs begin\n") + 14, source.indexOf("  // docs end"));

    assertThat(Files.readString(Path.of("../docs/guides/shards.md")))
        .contains("```java\n" + snippet.indent(-2).strip() + "\n```");
  }
}
