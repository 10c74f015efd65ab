package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.EndReasonRules.EndDetail;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What people are told of an end is one line that the coordinator takes. */
final class EndDetailTest {
  @Test
  void leavesAShortLineAsItIs() {
    assertThat(EndDetail.of("fence 'db': gone")).isEqualTo("fence 'db': gone");
    assertThat(EndDetail.of("x".repeat(255))).isEqualTo("x".repeat(255));
  }

  @Test
  void joinsSeveralLinesIntoOne() {
    assertThat(EndDetail.of("one\ntwo\tthree\ud800")).isEqualTo("one two three ");
  }

  @Test
  void cutsALongOneBetweenCharacters() {
    for (String character : new String[] {"x", "ü", "€", "😀"}) {
      String cut = EndDetail.of("y" + character.repeat(300));

      assertThat(cut).startsWith("y" + character).endsWith(character + "…");
      assertThat(cut.getBytes(StandardCharsets.UTF_8).length).isBetween(250, 255);
    }
  }
}
