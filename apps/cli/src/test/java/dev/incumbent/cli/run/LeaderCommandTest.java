package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.StopSignal;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderCommandTest {
  @ParameterizedTest
  @CsvSource({
    "LOST, LOST, true",
    "ABANDONED, LOST, true",
    "ABANDONED, HANDOVER, false",
    "ABANDONED, WITHDRAWN, false",
    "REVOKED, LOST, false"
  })
  void countsAnAbandonedRunAsLostOnlyIfItsLeaseEndedFirst(
      EndReason reason, StopSignal.Cause cause, boolean counts) {
    assertThat(LeaderCommand.isLeaseLoss(reason, Optional.of(cause))).isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({"3600000, 250", "11800, 250", "3200, 100", "300, 20", "-2000, 20"})
  void readsTheDeadlineMoreOftenAsSigtermApproaches(long untilTermMillis, long pollMillis) {
    assertThat(LeaderCommand.pollNanos(untilTermMillis * 1_000_000))
        .isEqualTo(pollMillis * 1_000_000);
  }
}
