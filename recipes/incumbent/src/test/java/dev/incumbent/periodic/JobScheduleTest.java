package dev.incumbent.periodic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In 2027 Berlin skips from 02:00 to 03:00 on 28 March, and repeats that hour on 31 October. */
class JobScheduleTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @Test
  void aManualRunDoesNotMoveAnAnchoredPeriod() {
    Instant manual = time("2027-01-10T14:00+01:00");
    Instant night = time("2027-01-11T02:00+01:00");

    assertThat(schedule("PT24H", "02:00").isSamePeriod(manual, night)).isFalse();
    assertThat(JobSchedule.every(Duration.ofDays(1)).isSamePeriod(manual, night)).isTrue();
  }

  @Test
  void anEarlyCallerRunsTheComingPeriodOnce() {
    JobSchedule nightly = schedule("PT24H", "02:00");
    Instant yesterday = time("2027-01-10T02:00+01:00");
    Instant early = time("2027-01-11T01:56+01:00");

    assertThat(nightly.isSamePeriod(yesterday, time("2027-01-11T01:54+01:00"))).isTrue();
    assertThat(nightly.isSamePeriod(yesterday, early)).isFalse();
    assertThat(nightly.isSamePeriod(early, time("2027-01-11T02:00:05+01:00"))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "PT24H, 02:30, 2027-03-27T02:30+01:00, 2027-03-28T03:00+02:00 2027-03-29T02:30+02:00",
    "PT24H, 02:30, 2027-10-30T02:30+02:00, 2027-10-31T02:30+02:00 2027-11-01T02:30+01:00",
    "PT6H, 00:00, 2027-03-28T00:00+01:00, 2027-03-28T06:00+02:00 2027-03-28T12:00+02:00",
    "PT6H, 00:00, 2027-10-31T00:00+02:00, 2027-10-31T06:00+01:00 2027-10-31T12:00+01:00",
    "PT1H, 00:15, 2027-03-28T01:15+01:00, 2027-03-28T03:15+02:00 2027-03-28T04:15+02:00",
    "PT1H, 00:15, 2027-10-31T02:15+02:00, 2027-10-31T02:15+01:00 2027-10-31T03:15+01:00",
  })
  void periodsStartWhenCronCallsOnADaylightSavingDay(
      String period, String at, String last, String starts) {
    JobSchedule schedule = schedule(period, at);
    Instant began = time(last);
    for (String start : starts.split(" ", -1)) {
      assertThat(schedule.nextStart(began)).isEqualTo(time(start));
      assertThat(schedule.isSamePeriod(began, time(start))).isFalse();
      began = time(start);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, PT24H, 02:30, 365",
    "Europe/Berlin, PT6H, 02:00, 1460",
    "Europe/Berlin, PT1H, 00:10, 8760",
    "America/Santiago, PT24H, 00:00, 365",
    "Australia/Lord_Howe, PT24H, 02:10, 365",
  })
  @Tag("client")
  void callersEveryTenMinutesRunOncePerPeriodAllYear(
      String zone, String period, String at, int expected) {
    JobSchedule schedule =
        JobSchedule.every(Duration.parse(period)).at(LocalTime.parse(at), ZoneId.of(zone));
    Instant first = schedule.nextStart(time("2027-01-05T12:00Z"));
    List<Instant> runs = new ArrayList<>(List.of(first));
    Instant end = first.plus(Duration.ofDays(365));
    for (Instant now = first; now.isBefore(end); now = now.plusSeconds(600)) {
      if (!schedule.isSamePeriod(runs.getLast(), now)) {
        runs.add(now);
      }
    }
    assertThat(runs).hasSize(expected);
  }

  @Test
  void rejectsAnAnchorForAPeriodThatDoesNotDivideADay() {
    assertThatThrownBy(() -> schedule("PT7H", "02:00")).hasMessageContaining("does not divide");
    assertThatThrownBy(() -> schedule("P7D", "02:00")).hasMessageContaining("'7d'");
  }

  private static JobSchedule schedule(String period, String at) {
    return JobSchedule.every(Duration.parse(period)).at(LocalTime.parse(at), BERLIN);
  }

  private static Instant time(String text) {
    return OffsetDateTime.parse(text).toInstant();
  }
}
