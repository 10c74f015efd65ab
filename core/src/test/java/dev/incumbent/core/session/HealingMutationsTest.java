package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.incumbent.SeededMutation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each thing that L-2 rests on at the client, undone, is convicted by the test that shows it. */
@Tag("long")
class HealingMutationsTest {
  static Stream<Arguments> ofLinks() {
    return Stream.of(
        arguments(
            "backs off for a second whatever the TTL",
            mutation(
                "NodeLinks", "Math.min(CAP_NANOS, step.settings().ttlNanos() / 4)", "CAP_NANOS"),
            "l2_speaksToTheLeaderWithinALeaseAndABackOffOfAHeal"),
        arguments(
            "waits for a node's own word for ever",
            mutation(
                "NodeLinks", "if (!closed && leader.unconfirmed().isPresent()) {", "if (false) {"),
            "l2_replacesASilentStreamToANodeThatOthersNameAsLeader"),
        arguments(
            "replaces a stream that speaks",
            mutation("NodeLinks", "link.isUp() && step.nanos() - link.heardAtNanos() >=", "0 <="),
            "l2_leavesANodeAloneThatSpeaksAndIsNotReadyYet"));
  }

  static Stream<Arguments> ofSilentStreams() {
    return Stream.of(
        arguments(
            "waits for the transport when every stream is silent",
            mutation("SilentStreamProbe", "&& links.anyUp()", "&& false"),
            "l2_replacesEveryStreamWhenThereIsNoLeaderAndAllNodesAreSilent"),
        arguments(
            "replaces a stream without asking",
            mutation("SilentStreamProbe", "link.countSilence()", "LOOKS"),
            "l2_keepsStreamsToResponsiveNodesWhenThereIsNoLeader"));
  }

  static Stream<Arguments> ofSessions() {
    return Stream.of(
        arguments(
            "campaigns before its unused grant was given back",
            mutation(
                "CandidacyProtocol",
                "new AnyAnswer(this::releaseCompleted));",
                "new IgnoredAnswer()); releaseCompleted();"),
            "l2_campaignsAgainOnlyAfterAnUnusedGrantIsReleased"),
        arguments(
            "takes a refusal because it stands for the last word",
            mutation("CandidacyProtocol", "MAX_LEFTOVERS = 3", "MAX_LEFTOVERS = 0"),
            "l2_keepsACandidacyThatALaggingLeaderOmitted"),
        arguments(
            "waits a whole TTL for an open's answer",
            mutation(
                "SessionProtocol",
                "Math.max(step.settings().ttlNanos() / 4,",
                "Math.max(step.settings().ttlNanos(),"),
            "l2_opensItsSessionElsewhereWhenTheLeaderIsSilent"));
  }

  static Stream<Arguments> ofReleases() {
    return Stream.of(
        arguments(
            "leads with what it has released",
            mutation("CandidacyProtocol", "!isKnown && ", ""),
            "s5_doesNotTakeWhatItHasReleasedForANewGrant"),
        arguments(
            "gives up if its campaign came before its release",
            mutation("CandidacyProtocol", "= duringRelease", "= false"),
            "l2_campaignsAgainIfItsCampaignCameBeforeItsRelease"));
  }

  private static SeededMutation mutation(String name, String sound, String broken) {
    return SeededMutation.of(HealingTest.class, name, sound, broken);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"ofLinks", "ofSessions"})
  void detectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertThat(mutation.convictedBy(HealingTest.class)).as(fault).contains(by);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("ofReleases")
  void campaignAgainTestDetectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertThat(mutation.convictedBy(CampaignAgainTest.class)).as(fault).contains(by);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("ofSilentStreams")
  void silentStreamTestDetectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertThat(mutation.convictedBy(SilentStreamProbeTest.class)).as(fault).contains(by);
  }
}
