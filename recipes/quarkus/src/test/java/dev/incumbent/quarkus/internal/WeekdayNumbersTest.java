package dev.incumbent.quarkus.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.incumbent.jobs.CronSchedule;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WeekdayNumbersTest {
  private static final String AT_FOUR = "0 0 4 ? * ";

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "1 MON SUN",
        "7 SUN SAT",
        "2-6 TUE-SAT MON-FRI",
        "1,FRI MON,FRI SUN,FRI",
        "6#3 SAT#3 FRI#3",
        "6L SATL FRIL",
        "1-5 MON-FRI SUN-THU",
        "2-6/2 TUE,THU,SAT MON,WED,FRI",
        "*/2 MON,WED,FRI,SUN SUN,TUE,THU,SAT"
      })
  void printsBothReadingsAsNamesThatKeepTheirInstants(String days, String here, String quartz) {
    assertThatThrownBy(() -> WeekdayNumbers.requireNames(AT_FOUR + days))
        .hasMessageContaining("are %s in a job, but %s in Quarkus' @Scheduled", here, quartz);

    assertThat(asJob(here)).isEqualTo(asJob(days));
    assertThat(asJob(quartz)).isEqualTo(asScheduled(days));
  }

  @Test
  void givesNoQuartzReadingForZero() {
    assertThatThrownBy(() -> WeekdayNumbers.requireNames(AT_FOUR + "0-4"))
        .hasMessageContaining("are SUN-THU in a job, but invalid in");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 4 * * 1-5",
        "0 0 4 1 1 *",
        "0 0 4 ? * MON#2",
        "0 0 4 * * H(1-5)",
        "@weekly",
        "0 0 4 * * */1",
        "-"
      })
  void acceptsFiveFieldsAndNames(String cron) {
    assertThatCode(() -> WeekdayNumbers.requireNames(cron)).doesNotThrowAnyException();
  }

  private static List<Instant> asJob(String days) {
    CronSchedule schedule = CronSchedule.parse(AT_FOUR + days, ZoneOffset.UTC);
    return instants(it -> schedule.next(it).orElseThrow());
  }

  private static List<Instant> asScheduled(String days) {
    CronParser parser =
        new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.QUARTZ));
    ExecutionTime times = ExecutionTime.forCron(parser.parse(AT_FOUR + days));
    return instants(it -> times.nextExecution(it.atZone(ZoneOffset.UTC)).orElseThrow().toInstant());
  }

  private static List<Instant> instants(UnaryOperator<Instant> next) {
    return Stream.iterate(Instant.parse("2027-01-01T00:00:00Z"), next).limit(12).toList();
  }
}
