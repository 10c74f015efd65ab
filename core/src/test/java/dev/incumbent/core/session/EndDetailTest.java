package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.EndReasonRules.EndDetail;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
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

  @Test
  void masksEveryKindOfErrorBeforeItIsTruncated() {
    String error = "no driver for postgres://app:" + "Sesame".repeat(50) + "@db/shop";
    List<Consumer<EndReasonRules>> ends =
        List.of(
            it -> it.failed(Failure.of(FailureCode.OUTCOME_UNKNOWN, error)),
            it -> it.unhealthy(error),
            it -> it.detail(error),
            it -> it.stated(new ClientEvent.StatedEnd(EndReason.LOST, error, "")));
    for (Consumer<EndReasonRules> end : ends) {
      EndReasonRules rules = new EndReasonRules();
      end.accept(rules);
      assertThat(rules.detail()).isEqualTo("no driver for postgres://db");
    }
  }

  @Test
  void anUnclosedQuoteDoesNotHideTheNote() {
    EndReasonRules rules = new EndReasonRules();
    rules.stated(new ClientEvent.StatedEnd(EndReason.LOST, "password='Sesame", "[job lock=1]"));

    assertThat(rules.detail()).isEqualTo("password='*** [job lock=1]");
  }
}
