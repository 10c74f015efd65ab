package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.incumbent.SeededMutation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule of the silence detector, undone, is convicted by the test that shows it. */
@Tag("long")
class SuspicionMutationsTest {
  static Stream<Arguments> ofOwnTime() {
    return Stream.of(
        arguments(
            "its own pause counts as silence",
            SeededMutation.of(
                AwakeTimeTest.class, "AwakeTime", "if (tick.isPresent()) {", "if (false) {"),
            "aNodeThatWasPausedSuspectsNoSession"),
        arguments(
            "what waits in its queue counts as silence",
            SeededMutation.of(
                AwakeTimeTest.class, "AwakeTime", "if (tick.isPresent()) {", "if (false) {"),
            "aNodeWithABacklogSuspectsNoSession"),
        arguments(
            "a node that hears nobody suspects all",
            SeededMutation.of(
                AwakeTimeTest.class,
                "AwakeTime",
                "DEAF_NANOS = 150_000_000",
                "DEAF_NANOS = 1L << 40"),
            "aNodeThatReceivesNothingSuspectsNoSession"));
  }

  static Stream<Arguments> ofTicks() {
    return Stream.of(
        arguments(
            "ticks whoever holds",
            SeededMutation.of(
                AwakeTimeTest.class,
                "SilentSessionDetector",
                "&& state.state().isSuspectable(grant.election(), grant.token())",
                ""),
            "schedulesTicksOnlyWhileASessionCanBeSuspected"));
  }

  static Stream<Arguments> ofArrivals() {
    return Stream.of(
        arguments(
            "judges at once",
            SeededMutation.of(
                RenewalArrivalsTest.class, "SilentSessionDetector", "ENOUGH = 32", "ENOUGH = 1"),
            "suspectsNoSessionBeforeItHasEnoughSamples"),
        arguments(
            "an irregular client has the same fuse",
            SeededMutation.of(
                RenewalArrivalsTest.class,
                "SilentSessionDetector",
                "DEVIATIONS * deviationNanos()",
                "DEVIATIONS * 2e7"),
            "anIrregularClientGetsALongerFuse"));
  }

  static Stream<Arguments> ofWhatArrivalsRemember() {
    return Stream.of(
        arguments(
            "the long tail is forgotten",
            SeededMutation.of(
                RenewalArrivalsTest.class,
                "SilentSessionDetector",
                "Math.max(longest - meanNanos(), ACCEPTABLE_NANOS)",
                "ACCEPTABLE_NANOS"),
            "aClientThatWasLateOnceMayBeThatLateAgain"),
        arguments(
            "learns from a pause",
            SeededMutation.of(
                RenewalArrivalsTest.class,
                "SilentSessionDetector",
                "if (gapNanos > atMost) {",
                "if (atMost < 0) {"),
            "learnsFromAFalseAlarmButNotFromAPause"),
        arguments(
            "never forgets",
            SeededMutation.of(
                RenewalArrivalsTest.class,
                "SilentSessionDetector",
                "if (newer.count == HALF) {",
                "if (newer.count < 0) {"),
            "forgetsHowLateAClientWas"));
  }

  static Stream<Arguments> ofSilences() {
    return Stream.of(
        arguments(
            "renewals are counted as they are acknowledged",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "ClientMessageHandler",
                "roles.silences.renewed(message.session());",
                ""),
            "l1_endsTheLeadershipOfASilentSessionLongBeforeItsTtl"),
        arguments(
            "the end names no term",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "SILENT, state.term()",
                "SILENT, 0"),
            "l1_endsTheLeadershipOfASilentSessionLongBeforeItsTtl"),
        arguments(
            "ends one and leaves the rest",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "if (proposed.putIfAbsent(one.token(), session) == null)",
                "if (proposed.isEmpty() && proposed.put(one.token(), session) == null)"),
            "endsEachThatIsOnSuspicionAndNoOther"),
        arguments(
            "what arrived in another term counts",
            SeededMutation.of(
                SilentSessionDetectorTest.class, "SilentSessionDetector", "sessions.clear();", ""),
            "aNewLeaderSuspectsNoSessionBeforeItHasReceivedEnoughRenewals"));
  }

  static Stream<Arguments> ofSilencesThatLast() {
    return Stream.of(
        arguments(
            "a new leader suspects a client that it could not notify",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "counted.streamAtReady.isPresent() && ",
                ""),
            "l3_aNewLeaderLeavesAClientThatItCouldNotNotifyToItsLease"),
        arguments(
            "a grant to a silent session stands",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "if (silent.contains(session)) {",
                "if (false) {"),
            "aGrantToASilentSessionEndsImmediately"),
        arguments(
            "an end that failed is forgotten",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "&& silent.contains(session)",
                "&& silent.isEmpty()"),
            "anEndThatWasNotAppliedIsProposedAgainWhileTheSilenceLasts"),
        arguments(
            "who comes back stays suspected",
            SeededMutation.of(
                SilentSessionDetectorTest.class,
                "SilentSessionDetector",
                "silent.remove(session);\n      watch",
                "watch"),
            "anEndThatWasNotAppliedIsProposedAgainWhileTheSilenceLasts"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"ofOwnTime", "ofTicks"})
  void awakeTimeTestDetectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertConvicts(AwakeTimeTest.class, fault, mutation, by);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"ofArrivals", "ofWhatArrivalsRemember"})
  void renewalArrivalsTestDetectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertConvicts(RenewalArrivalsTest.class, fault, mutation, by);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"ofSilences", "ofSilencesThatLast"})
  void silentSessionTestDetectsEachMutation(String fault, SeededMutation mutation, String by) {
    assertConvicts(SilentSessionDetectorTest.class, fault, mutation, by);
  }

  private static void assertConvicts(
      Class<?> tests, String fault, SeededMutation mutation, String by) {
    List<String> convicted = mutation.convictedBy(tests);

    assertThat(convicted).as(fault).contains(by);
  }
}
