package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.incumbent.SeededMutation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What is kept between events although it has changed is convicted by the test that shows it. */
@Tag("long")
class HearingMutationsTest {
  private static final String REVIEWED =
      "!changed && !silence && Objects.equals(members, state.members())";

  static Stream<Arguments> mutations() {
    return Stream.of(
        arguments(
            "overlooks a sign of life",
            "!silence && Objects.equals(members, state.members())",
            "aHeartbeatMarksANodeAsLive"),
        arguments(
            "overlooks a silence",
            "!changed && Objects.equals(members, state.members())",
            "aNodeFallsSilentThoughNothingHappens"),
        arguments(
            "overlooks other members", "!changed && !silence", "aRemovedMemberDoesNotCountAsLive"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutations")
  void peerLivenessTestDetectsEachMutation(String fault, String reviewed, String by) {
    SeededMutation mutation =
        SeededMutation.of(PeerLivenessTest.class, "PeerLiveness", REVIEWED, reviewed);

    assertThat(mutation.convictedBy(PeerLivenessTest.class)).as(fault).contains(by);
  }
}
