package dev.incumbent.jobs.internal.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

class HashedFieldsTest {
  private static final ZonedDateTime START = ZonedDateTime.parse("2027-01-01T00:00Z");

  private static CronSchedule schedule(String name, String cron) {
    return JobDefinition.of(name, cron, ZoneOffset.UTC).schedule().orElseThrow();
  }

  private static Stream<CronSchedule> ofManyJobs(String cron) {
    return IntStream.range(0, 200).mapToObj(it -> schedule("report." + it, cron));
  }

  /** The values were computed from the rule's text, outside Java. They must never change. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "H H H H H H | 20 54 12 7 12 6",
        "H H(0-5) * * * | 54 0 * * *",
        "0 h h(0-5) * * * | 0 54 0 * * *",
        "H/15 * * * * | 9-59/15 * * * *",
        "H(0-29),H(30-59) 4 * * THU | 24,54 4 * * THU",
        "H/60 H(3-3) * * * | 54 3 * * *"
      })
  void j7_resolvesByTheFixedHash(String cron, String resolved) {
    assertThat(schedule("invoices", cron).expression()).isEqualTo(resolved);
  }

  @Test
  void spreadsNightlyJobs() {
    assertThat(ofManyJobs("H H H(0-5) * * *").distinct()).hasSizeGreaterThan(195);
    assertThat(ofManyJobs("H H(0-5) * * *").distinct()).hasSizeGreaterThan(140);
  }

  @Test
  void picksEachDayThatEveryMonthHasAndNoOther() {
    List<Integer> days =
        ofManyJobs("0 0 H * *")
            .map(it -> Integer.valueOf(it.expression().split(" ", -1)[2]))
            .toList();

    assertThat(days).hasSameElementsAs(IntStream.rangeClosed(1, 28).boxed().toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "H/7 H/59 H/5 * * *",
        "0 0 H(8-15)/2 H/3 H/5 *",
        "0 0 0 * * H/2",
        "0 0 0 * * H(1-7)/3",
        "0 0 0 * * H(0-7)/2",
        "0 0 0 * * H(0-7)/7",
        "0 0 0 31 H/3 *"
      })
  void storesAnOrdinaryExpressionThatSpringReadsAlike(String cron) {
    for (CronSchedule schedule : ofManyJobs(cron).distinct().limit(30).toList()) {
      CronSchedule stored = JobCodec.parse(JobCodec.text(Optional.of(schedule))).orElseThrow();
      CronExpression spring = CronExpression.parse(stored.expression());
      assertThat(stored).isEqualTo(schedule);
      ZonedDateTime at = START;
      for (int i = 0; i < 20; i++) {
        Optional<Instant> next = stored.next(at.toInstant());
        at = spring.next(at);
        assertThat(next).as(stored.expression()).contains(at.toInstant());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 0 31 H *", "0 0 30 H(1-3) *", "0 0 0 H(1-8) * MON#1"})
  void rejectsForAllNamesWhatMatchesNoDateForSome(String cron) {
    for (String name : List.of("a", "b", "c", "d")) {
      assertThatThrownBy(() -> schedule(name, cron))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("'" + cron + "' is not valid", "matches no date");
    }
  }

  @Test
  void impliesTheAdjustmentForDaylightSavingTime() {
    CronSchedule schedule = CronSchedule.parse("H 2 * * *", ZoneId.of("Europe/Berlin"), "invoices");

    assertThat(schedule.next(Instant.parse("2027-03-28T00:00:00Z")))
        .contains(Instant.parse("2027-03-28T01:00:00Z"));
    assertThat(schedule.findProblems(START.toInstant())).isEmpty();
    assertThat(schedule("invoices", "0 2 * * THU").isAdjustedForDst()).isFalse();
  }

  @Test
  void needsAName() {
    assertThatThrownBy(() -> CronSchedule.parse("H 2 * * *", ZoneOffset.UTC))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("by a job's name", "Write a number");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 H(1-31) * * | range within 1-28",
        "0 H(22-2) * * * | ascending range within 0-23",
        "0 0 1 H(0-3) * | range within 1-12",
        "H/0 * * * * | at least 2",
        "H/1 * * * * | at least 2",
        "H(0-9)/11 * * * * | at most 10",
        "H(5) * * * * | none of H, H(0-29)",
        "H(0-99999999999) * * * * | none of H",
        "0 0 * * H#2 | none of H",
        "H H * * | 5 or 6 fields",
        "0 0 30 H(2-2) * | no date as 0 0 30 2 *",
        "TZ=Europe/London H 8 * * * | Remove TZ=Europe/London"
      })
  void rejectsAMalformedUse(String cron, String reason) {
    assertThatThrownBy(() -> schedule("invoices", cron))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'" + cron + "' is not valid", reason);
  }
}
