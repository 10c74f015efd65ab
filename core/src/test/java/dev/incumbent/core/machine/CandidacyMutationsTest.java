package dev.incumbent.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.SeededMutation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a standing candidate may ask for, undone in one place, is convicted by the test that shows
 * it, which the sound one passes in the same class loader.
 */
@Tag("long")
class CandidacyMutationsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "c.priority() > g.candidate()"
            + "|c.priority() >= g.candidate()"
            + "|doesNotReportAHolderOfEqualOrHigherPriority",
        "prefer.against().equals(Optional.of(grant.token())) && !alreadyEnding"
            + "|!alreadyEnding"
            + "|requestsNoHandoverIfTheLeadershipChangedSinceItWasSeen",
        "prefer.against().equals(Optional.of(grant.token())) && !alreadyEnding"
            + "|prefer.against().equals(Optional.of(grant.token()))"
            + "|leavesAWithdrawnLeadershipToItsEnd",
        "transaction.observe(ElectionEvent.Kind.UPDATED, name, after);"
            + "|"
            + "|showsObserversTheNewMetadataOfOneThatWaits"
      })
  void detectsEachMutation(String sound, String broken, String by) {
    String replacement = broken == null ? "" : broken;
    assertThat(failures(sound, sound)).doesNotContain(by);
    assertThat(failures(sound, replacement)).contains(by);
  }

  private static List<String> failures(String sound, String broken) {
    Class<?> tests = CandidacyOperationsTest.class;
    return SeededMutation.of(tests, "CampaignOperations", sound, broken).convictedBy(tests);
  }
}
