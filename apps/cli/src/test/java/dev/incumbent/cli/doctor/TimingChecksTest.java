package dev.incumbent.cli.doctor;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimingChecksTest {
  private final TimingChecks checks = new TimingChecks(LeaseTimings.ofTtl(Duration.ofSeconds(4)));

  @ParameterizedTest
  @CsvSource({
    "10, 10, 1000, OK",
    "10, 10, 3000, WARN",
    "999, 1999, 1999, WARN",
    "1000, 10, 10, FAIL",
    "10, 2000, 2000, FAIL"
  })
  void aCallMayTakeAQuarterOfTheTtl(long read, long change, long slowest, Grade grade) {
    List<Duration> changes = List.of(ofMillis(slowest), ZERO, ofMillis(change));
    assertThat(checks.roundTrip(List.of(ofMillis(read)), changes).grade()).isEqualTo(grade);
  }

  @ParameterizedTest
  @CsvSource({"690, OK", "2759, WARN", "2760, FAIL"})
  void aPauseMustEndBeforeTheDeadline(long millis, Grade grade) {
    assertThat(checks.pauses(ofMillis(millis), ofMillis(5_000)).grade()).isEqualTo(grade);
  }

  @Test
  void warnsOfAClockThatJumpsOrIsOffByMoreThanTheRoundTripExplains() {
    Instant before = Instant.EPOCH;
    Instant after = before.plusSeconds(5);
    Duration within = TimingChecks.offset(before, before.plusSeconds(4), after);
    Duration behind = TimingChecks.offset(before, before.plusSeconds(8), after);

    assertThat(checks.clock(ZERO, Optional.of(within)).grade()).isEqualTo(Grade.OK);
    assertThat(checks.clock(ZERO, Optional.of(behind)).detail()).contains("3000 ms behind");
    assertThat(checks.clock(ofMillis(-401), Optional.empty()).grade()).isEqualTo(Grade.WARN);
  }
}
