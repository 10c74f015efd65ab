package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.election.Revocation;
import dev.incumbent.testing.Outages;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Where {@link LeadOptions#surviveOutages} applies (L-11). */
final class OutageOptionsTest {
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private final LeadOptions surviving =
      LeadOptions.defaults().fencedBy(new Outages.MemoryFence()).surviveOutages(LIMIT);

  @Test
  void continuousWorkTakesItFromDefaultsAndAJobDoesNot() {
    LeadOptions job = LeadOptions.every(Duration.ofDays(1));

    assertThat(LeadOptions.defaults().withDefaults(surviving).campaign("mail").maxOutage())
        .isEqualTo(LIMIT);
    assertThat(job.withDefaults(surviving).campaign("report").maxOutage()).isZero();
    assertRejected(
        job.surviveOutages(LIMIT).withDefaults(surviving), "A periodic job cannot survive outages");
  }

  @Test
  void itNeedsAConfirmingFenceAndNoPromiseAgainstOverlap() {
    assertRejected(surviving.fencedBy(), "No fence can confirm");
    assertRejected(surviving.campaign(it -> it.lockDelay(Duration.ofSeconds(1))), "lock delay");
    assertRejected(surviving.campaign(it -> it.revocation(Revocation.AFTER_LEASE)), "AFTER_LEASE");
    assertRejected(surviving.surviveOutages(Duration.ofMinutes(61)), "out of range");
    assertRejected(surviving.surviveOutages(Duration.ofSeconds(-1)), "out of range");
  }

  private static void assertRejected(LeadOptions options, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> options.campaign("mail"))
        .withMessageContaining(cause);
  }
}
