package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class AccountsTest {
  @Test
  @Tag("client")
  void sharesForwardsAndDrains() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    AccountsDemo.run(new PrintStream(out, true, StandardCharsets.UTF_8));

    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .containsExactly(
            "a owns [0, 1, 2, 3, 4, 5, 6, 7]",
            "b has joined, and owns [4, 5, 6, 7]",
            "a forwards account 7 to http://b:8080",
            "b has drained, and a owns [0, 1, 2, 3, 4, 5, 6, 7]");
  }
}
