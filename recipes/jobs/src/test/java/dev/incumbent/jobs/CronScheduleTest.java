package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

class CronScheduleTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static void assertSameAsSpring(String expression, ZonedDateTime from, int instants) {
    CronExpression spring = CronExpression.parse(expression);
    CronSchedule schedule = CronSchedule.parse(expression, from.getZone());
    ZonedDateTime at = from;
    for (int i = 0; i < instants; i++) {
      ZonedDateTime expected = spring.next(at);
      assertThat(schedule.next(at.toInstant()).map(it -> it.atZone(from.getZone())))
          .as("'%s' after %s", expression, at)
          .contains(expected);
      at = expected;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 30 2 * * *", "0 0,30 1-3 * * *", "0 */20 * * * *", "0 0 2 L * *"})
  void j1_theNextInstantDoesNotDependOnEarlierCalls(String expression) {
    Random random = new Random(1);
    CronSchedule plain = CronSchedule.parse(expression, BERLIN);
    for (CronSchedule used : List.of(plain, plain.adjustForDst())) {
      for (String change : List.of("2027-03-28T01:00:00Z", "2027-10-31T01:00:00Z")) {
        for (int i = 0; i < 100; i++) {
          Instant time =
              Instant.parse(change)
                  .plusSeconds(600L * random.nextInt(-12, 13))
                  .plusMillis(random.nextInt(-1, 2));
          CronSchedule fresh = CronSchedule.parse(expression, BERLIN);
          assertThat(used.next(time))
              .as("after %s", time)
              .isEqualTo((used.isAdjustedForDst() ? fresh.adjustForDst() : fresh).next(time));
        }
      }
    }
  }

  /** A search returns a new object, so the same one shows that there was none. */
  @Test
  void searchesOnlyOnceForEachOfTwoConsecutiveInstants() {
    CronSchedule schedule = CronSchedule.parse("@daily", BERLIN);
    Instant first = schedule.next(Instant.EPOCH).orElseThrow();
    Instant second = schedule.next(first).orElseThrow();

    for (int seconds = 1; seconds < 5; seconds++) {
      assertThat(schedule.next(first.minusSeconds(seconds))).containsSame(first);
      assertThat(schedule.next(first.plusSeconds(seconds))).containsSame(second);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 0 0 13 * FRI",
        "0 0 0 L * *",
        "0 0 0 L-3 * *",
        "0 0 0 1W * *",
        "0 0 0 15W * *",
        "0 0 0 LW * *",
        "0 0 0 * * 5L",
        "0 0 0 * * THUL",
        "0 0 0 ? * 5#2",
        "0 0 0 ? * MON#5",
        "0 0 9-17 * * mon-fri",
        "0 0 0 * * 0",
        "0 0 0 * * 7",
        "0 0 0 * * SAT-SUN",
        "0 0 0 * * SUN-TUE",
        "0 0 0 * * */2",
        "0 0 0 * * 0/2",
        "0 0 0 */5 * MON",
        "0 0 0 29 2 *",
        "0 0 0 31 * *",
        "0 0 0 1 */3 *",
        "0 0 0 1 jan,jul *",
        "5/15 3 4 * * *",
        "0 0 0 1,L * *",
        "0 0 0 ? * ?",
        "0 0 0 * * 1,5#2",
        "0 0 0 * * 0-7",
        "0 0 0 * * 7L",
        "*/60 * * * * *",
        "0 0/60 * * * ?",
        "0 5,10-30/60 */24 * * *",
        "@yearly",
        "@annually",
        "@monthly",
        "@weekly",
        "@daily",
        "@midnight",
        "@hourly"
      })
  void givesTheInstantsOfSpring(String expression) {
    assertSameAsSpring(expression, ZonedDateTime.of(2026, 3, 1, 0, 0, 0, 0, BERLIN), 40);
  }

  @Test
  void givesTheInstantsOfSpringForRandomExpressions() {
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      String expression =
          String.join(
              " ",
              field(random, 0, 59),
              field(random, 0, 59),
              field(random, 0, 23),
              field(random, 1, 28),
              field(random, 1, 12),
              field(random, 0, 7));
      for (int j = 0; j < 4; j++) {
        Instant from = Instant.ofEpochSecond(1_800_000_000L + random.nextInt(100_000_000));
        assertSameAsSpring(expression, from.atZone(ZoneOffset.UTC), 3);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0 0 12 %s * ?, 31, 5", "0 0 12 1 %s ?, 12, 11", "0 0 12 ? * %s, 7, 1"})
  @Tag("simulation")
  @Tag("ci")
  void aWrappingRangeGivesTheInstantsOfItsExpandedList(String template, int max, int maxStep) {
    Random random = new Random(1);
    for (int i = 0; i < 40; i++) {
      int from = random.nextInt(2, max + 1);
      int to = random.nextInt(1, from);
      int step = random.nextBoolean() ? 1 : random.nextInt(1, maxStep + 1);
      StringJoiner list = new StringJoiner(",");
      for (int value = from; value <= to + max; value += step) {
        list.add("" + ((value - 1) % max + 1));
      }
      String range = from + "-" + to + (step == 1 ? "" : "/" + step);
      assertSameAsList(template.formatted(range), template.formatted(list));
      if (step == 1) {
        assertSameAsList(template.formatted(range + ",3"), template.formatted(list + ",3"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 12 1 nov-Feb ? | 0 0 12 1 1,2,11,12 ?",
        "0 6 30-1,15 DEC-2 * | 0 0 6 1,15,30,31 1,2,12 *",
        "0 0 0 L,31-2 * FRI-MON | 0 0 0 L,1,2 * 5,6,7,1"
      })
  void aWrappingRangeCanHaveNamesAndBeInAList(String wrapping, String list) {
    assertSameAsList(wrapping, list);
  }

  private static void assertSameAsList(String wrapping, String list) {
    CronExpression spring = CronExpression.parse(list);
    String stored = JobCodec.text(Optional.of(CronSchedule.parse(wrapping, ZoneOffset.UTC)));
    CronSchedule schedule = JobCodec.parse(stored).orElseThrow();
    ZonedDateTime at = ZonedDateTime.parse("2027-01-20T00:00Z");
    for (int i = 0; i < list.length(); i++) {
      Optional<Instant> next = schedule.next(at.toInstant());
      at = spring.next(at);
      assertThat(next).as(wrapping).contains(at.toInstant());
    }
  }

  @Test
  void aStoredWrappingRangeKeepsItsOldMeaningAndDiffersFromTheNewText() {
    CronSchedule old = JobCodec.parse("0 0 12 1 NOV-FEB ? Z").orElseThrow();

    assertThat(old.next(Instant.parse("2026-11-02T00:00:00Z")))
        .contains(Instant.parse("2027-11-01T12:00:00Z"));
    assertThat(CronSchedule.parse(old.expression(), ZoneOffset.UTC).expression())
        .isEqualTo("0 0 12 1 11-12,1-2 ?");
  }

  @Test
  void rejects28WAndRangesThatAreTooLongToSplitUnlessTheyAreStored() {
    String tooLong = "0 0 0 " + "28-3,".repeat(40) + "9 * *";
    assertThatThrownBy(() -> problems("0 0 0 28w * *")).hasMessageContaining("Use 27W, or LW");
    assertThatThrownBy(() -> problems(tooLong)).hasMessageContaining("wrapping ranges");
    assertThat(problems("0 0 0 27W NOV-FEB *")).isEmpty();

    assertThat(JobCodec.parse("0 0 0 28W * * Z")).isPresent();
    assertThat(JobCodec.parse(tooLong + " Z")).isPresent();
  }

  private static List<String> problems(String expression) {
    return CronSchedule.parse(expression, ZoneOffset.UTC).findProblems(Instant.EPOCH);
  }

  private static String field(Random random, int min, int max) {
    int low = min + random.nextInt(max - min);
    int high = low + 1 + random.nextInt(max - low);
    int step = 1 + random.nextInt(max - 1);
    return switch (random.nextInt(9)) {
      case 0 -> "" + high;
      case 1 -> low + "-" + high;
      case 2 -> "*/" + step;
      case 3 -> low + "/" + step;
      case 4 -> low + "-" + high + "/" + step;
      case 5 -> high + "," + low;
      default -> "*";
    };
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, 2026-03-28", "Europe/Berlin, 2026-10-24",
    "America/New_York, 2026-03-07", "America/New_York, 2026-10-31",
    "Australia/Sydney, 2026-04-04", "Australia/Sydney, 2026-10-03"
  })
  void givesTheInstantsOfSpringAcrossBothDaylightSavingChanges(String zone, String dayBefore) {
    ZonedDateTime from = LocalDate.parse(dayBefore).atStartOfDay(ZoneId.of(zone));
    for (String time :
        List.of("0 0 0", "0 30 1", "0 0 2", "0 30 2", "0 0 3", "0 0 *", "0 */20 *")) {
      assertSameAsSpring(time + " * * *", from, time.endsWith("*") ? 100 : 4);
    }
  }

  private static List<String> instants(String expression, ZoneId zone, String after, int count) {
    CronSchedule schedule = CronSchedule.parse(expression, zone);
    return Stream.iterate(
            OffsetDateTime.parse(after).toInstant(), it -> schedule.next(it).orElseThrow())
        .skip(1)
        .limit(count)
        .map(it -> it.atZone(zone).toOffsetDateTime().toString())
        .toList();
  }

  @Test
  void skipsAndRepeatsATimeWithDaylightSavingAndWarnsOfIt() {
    assertThat(instants("0 2 * * *", BERLIN, "2026-03-28T00:00Z", 2))
        .containsExactly("2026-03-28T02:00+01:00", "2026-03-30T02:00+02:00");
    assertThat(instants("0 2 * * *", BERLIN, "2026-10-24T12:00Z", 2))
        .containsExactly("2026-10-25T02:00+02:00", "2026-10-25T02:00+01:00");

    Instant from = Instant.parse("2026-01-01T00:00:00Z");
    assertThat(
            CronSchedule.parse("0 2 * * *", BERLIN).findDaylightSavingProblem(from).orElseThrow())
        .contains("skips 2026-03-29T02:00 and repeats 2026-10-25T02:00", "adjustForDst");
    for (String safe : List.of("0 3 * * *", "0 * * * *", "0 2 * * MON")) {
      assertThat(CronSchedule.parse(safe, BERLIN).findDaylightSavingProblem(from)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, 30 2 * * *, 2026-03-29T03:00+02:00, 2026-10-25T02:30+02:00",
    "America/Santiago, @daily, 2026-09-06T01:00-03:00, 2026-04-05T00:00-04:00",
    "America/Havana, 0 0 0 * * *, 2026-03-08T01:00-04:00, 2026-11-01T00:00-04:00",
    "Australia/Lord_Howe, 15 2 * * *, 2026-10-04T02:30+11:00, 2026-04-05T02:15+10:30"
  })
  void anAdjustedTimeOccursOnceOnEveryDayOfTheYear(
      ZoneId zone, String expression, OffsetDateTime forward, OffsetDateTime back) {
    CronSchedule schedule = CronSchedule.parse(expression, zone).adjustForDst();
    Instant start = LocalDate.of(2026, 1, 1).atStartOfDay(zone).toInstant().minusSeconds(1);
    List<Instant> year =
        Stream.iterate(start, it -> schedule.next(it).orElseThrow()).skip(1).limit(365).toList();

    assertThat(year)
        .map(it -> it.atZone(zone).getDayOfYear())
        .doesNotHaveDuplicates()
        .endsWith(365);
    assertThat(year).contains(forward.toInstant(), back.toInstant());
    for (Instant instant : List.of(forward.toInstant(), back.toInstant())) {
      for (int minutes = 0; minutes < 120; minutes += 5) {
        Instant later = instant.plusSeconds(minutes * 60L);
        assertThat(schedule.latest(start, later)).contains(instant);
        assertThat(schedule.next(later)).contains(year.get(year.indexOf(instant) + 1));
      }
    }
    assertThat(schedule.findDaylightSavingProblem(start)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"30 * * * *", "0 */2 * * *", "0 0/15 2 * * *", "0 0 0-23 * * *", "@hourly"})
  void anIntervalIsNotAdjusted(String expression) {
    CronSchedule schedule = CronSchedule.parse(expression, BERLIN);

    assertThat(schedule.adjustForDst()).isEqualTo(schedule);
    assertThat(
            schedule.findDaylightSavingProblem(Instant.EPOCH.plusSeconds(1_800_000_000)).orElse(""))
        .doesNotContain("adjustForDst");
  }

  @Test
  void aFullStepIsStoredAsEarlierVersionsReadItAndALongerOneIsExplained() {
    assertThat(CronSchedule.parse("*/60 */24 * * *", BERLIN).expression()).isEqualTo("0 0 * * *");
    assertThatThrownBy(() -> CronSchedule.parse("0 */90 * * * *", BERLIN))
        .hasMessageContaining("write '0 0 * * * *'");
  }

  @Test
  void readsFiveFieldsAsACrontabDoes() {
    assertThat(instants("30 4 1,15 * 5", ZoneOffset.UTC, "2026-03-10T00:00Z", 3))
        .containsExactly("2026-03-13T04:30Z", "2026-03-15T04:30Z", "2026-03-20T04:30Z");
    assertThat(instants("0 0 * * */3", ZoneOffset.UTC, "2026-03-01T00:00Z", 3))
        .containsExactly("2026-03-04T00:00Z", "2026-03-07T00:00Z", "2026-03-08T00:00Z");
  }

  @Test
  void findsTheLatestInstantWithoutVisitingThoseBetween() {
    Instant after = Instant.parse("2026-01-01T00:00:00Z");
    CronSchedule schedule = CronSchedule.parse("* * 2 * * *", ZoneOffset.UTC);

    assertThat(schedule.latest(after, after.plus(Duration.ofDays(3_652))))
        .contains(Instant.parse("2035-12-31T02:59:59Z"));
    assertThat(schedule.latest(after, after.plusMillis(7_200_500)))
        .contains(after.plusSeconds(7_200));
    assertThat(schedule.latest(after, after.plusMillis(7_199_999))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "* * * *", "0 0 0 * * * 2030", "0 0 24 * * *", "0 0 0 30 2 *", "0 0 0 31W * *",
        "@reboot", "*/0 * * * *", "0 0 22-2 * * *", "%s * * * *", "0 0 0 1, * *", "x * * * *"
      })
  void rejectsWhatItCannotSchedule(String expression) {
    assertThatThrownBy(() -> CronSchedule.parse(expression, BERLIN))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("The cron expression '" + expression + "' is not valid: ");
  }
}
