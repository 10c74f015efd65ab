package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The judge of leaderships, on a clock that the test moves. */
final class WitnessedSuccessionTest {
  private final WitnessedSuccession succession = new WitnessedSuccession();
  private long now = 100;

  /** A leadership that is valid until it is said not to be. */
  private final class Claimed {
    private boolean valid;
    private final WitnessedLeadership leadership;

    Claimed(long token, boolean valid) {
      this.valid = valid;
      this.leadership =
          new WitnessedLeadership("candidate " + token, token, () -> now++, () -> this.valid);
      succession.add(leadership);
    }
  }

  @Test
  void acquitsLeadershipsThatFollowEachOther() {
    Claimed first = new Claimed(1, true);
    succession.look();
    first.valid = false;
    new Claimed(2, true);
    succession.look();
    assertThat(succession.faults()).isEmpty();
  }

  @Test
  void convictsTwoThatAreValidAtOnce() {
    new Claimed(1, true);
    new Claimed(2, true);
    succession.look();
    assertThat(succession.faults()).singleElement().asString().startsWith("valid at the same time");
  }

  @Test
  void convictsOneThatComesBackToLife() {
    Claimed first = new Claimed(1, true);
    first.valid = false;
    new Claimed(2, true);
    succession.look();
    first.valid = true;
    succession.look();
    assertThat(succession.faults()).singleElement().asString().startsWith("valid at the same time");
  }

  @Test
  void convictsATokenThatIsNotLarger() {
    Claimed first = new Claimed(2, true);
    first.valid = false;
    Claimed same = new Claimed(2, true);
    same.valid = false;
    new Claimed(1, true);
    assertThat(succession.faults())
        .hasSize(3)
        .allMatch(it -> it.startsWith("the token did not increase"));
  }

  /** The first was seen valid before the second began: what came between, nobody saw. */
  @Test
  void acquitsWhatNobodySaw() {
    new Claimed(1, true);
    new Claimed(2, true);
    assertThat(succession.faults()).isEmpty();
  }

  @Test
  void acquitsAThreadThatCameTooLateToLead() {
    new Claimed(2, true);
    new Claimed(1, false);
    succession.look();
    assertThat(succession.faults()).isEmpty();
  }
}
