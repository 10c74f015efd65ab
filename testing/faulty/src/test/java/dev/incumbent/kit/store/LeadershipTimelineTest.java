package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the detection of violations, on a clock that the test controls. */
final class LeadershipTimelineTest {
  private final LeadershipTimeline timeline = new LeadershipTimeline();
  private long now = 100;

  /** A leadership whose validity the test sets. */
  private final class FakeLeadership {
    private boolean valid;
    private final SampledLeadership leadership;

    FakeLeadership(long token, boolean valid) {
      this.valid = valid;
      this.leadership =
          new SampledLeadership("candidate " + token, token, () -> now++, () -> this.valid);
      timeline.add(leadership);
    }
  }

  @Test
  void acceptsConsecutiveLeaderships() {
    FakeLeadership first = new FakeLeadership(1, true);
    timeline.sample();
    first.valid = false;
    new FakeLeadership(2, true);
    timeline.sample();
    assertThat(timeline.violations()).isEmpty();
  }

  @Test
  void detectsOverlappingLeaderships() {
    new FakeLeadership(1, true);
    new FakeLeadership(2, true);
    timeline.sample();
    assertThat(timeline.violations())
        .singleElement()
        .asString()
        .startsWith("valid at the same time");
  }

  @Test
  void detectsALeadershipThatBecomesValidAgain() {
    FakeLeadership first = new FakeLeadership(1, true);
    first.valid = false;
    new FakeLeadership(2, true);
    timeline.sample();
    first.valid = true;
    timeline.sample();
    assertThat(timeline.violations())
        .singleElement()
        .asString()
        .startsWith("valid at the same time");
  }

  @Test
  void detectsATokenThatDoesNotIncrease() {
    FakeLeadership first = new FakeLeadership(2, true);
    first.valid = false;
    FakeLeadership same = new FakeLeadership(2, true);
    same.valid = false;
    new FakeLeadership(1, true);
    assertThat(timeline.violations())
        .hasSize(3)
        .allMatch(it -> it.startsWith("the token did not increase"));
  }

  /** The first leadership was last sampled before the second started, so no overlap is proven. */
  @Test
  void acceptsAnOverlapThatWasNotSampled() {
    new FakeLeadership(1, true);
    new FakeLeadership(2, true);
    assertThat(timeline.violations()).isEmpty();
  }

  @Test
  void ignoresWorkThatStartedAfterItsLeadershipEnded() {
    new FakeLeadership(2, true);
    new FakeLeadership(1, false);
    timeline.sample();
    assertThat(timeline.violations()).isEmpty();
  }
}
