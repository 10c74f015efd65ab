package dev.incumbent.jobs.internal.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobDefinition;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronDialectsTest {
  private static List<String> problems(String expression) {
    return CronSchedule.parse(expression, ZoneOffset.UTC).findProblems(Instant.EPOCH);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "* * * * * */5 | write '*/5 * * * * *'",
        "* * * * * 0 | write '0 * * * * *'",
        "*/5 * * * * 0 | write '0 */5 * * * *'",
        "*/10 9-17 * * * */2 | write '*/2 */10 9-17 * * *'",
        "0 9 1-7 * MON | either of them",
        "0 9 */2 * MON | both of them",
        "0 0 9 13 * FRI | both of them"
      })
  void warnsOfWhatAnotherToolReadsDifferently(String expression, String warning) {
    assertThat(problems(expression)).singleElement().asString().contains(expression, warning);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "* * * * * *", "*/5 * * * * *", "*/10 * * * * 1-5", "* * * * * MON,SAT", "0 0 9 * * */2",
        "0 0 9 ? * MON#1", "0 0 9 1 * ?", "* * * * 1", "0 9 * * MON#1", "@daily"
      })
  void doesNotWarnOfAnOrdinaryExpression(String expression) {
    assertThat(problems(expression)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "@reboot | Call runNow at startup",
        "@every 1h30m | Write a step",
        "rate(5 minutes) | Write a step",
        "CRON_TZ=Asia/Tokyo 30 4 * * * | Remove CRON_TZ=Asia/Tokyo, and set the job's zone, or --zone, to Asia/Tokyo.",
        "TZ=UTC @daily | Remove TZ=UTC",
        "0 15 10 * * ? 2030 | a year is not supported",
        "0 15 10 ? * 6L * | a year is not supported",
        "15 10 * * * 2030-2035 | a year is not supported",
        "cron(0 10 * * ? *) | Write '0 10 * * ?'",
        "0 10 * * ? * | Write '0 10 * * ?'",
        "0/15 * * * ? * | Write '0/15 * * * ?'",
        "0 18 ? * 2-6 * | Write '0 18 ? * MON-FRI'",
        "cron(0 8 ? * 3#2 2030) | Write '0 8 ? * TUE#2'",
        "15 10 ? * 6L * | Write '15 10 ? * FRIL'",
        "* * * * * */30 | write '*/30 * * * * *'",
        "0 12 * * * 30 | write '30 0 12 * * *'",
        "0 2 * * * root backup | 5 or 6 fields",
        "0 0 24 * * * | Use [second] minute"
      })
  void rejectsAnotherToolsFormWithTheRemedy(String expression, String remedy) {
    assertThatThrownBy(() -> JobDefinition.of("job", expression, ZoneOffset.UTC))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'" + expression + "' is not valid", remedy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 10 * * ?", "0 18 ? * MON-FRI", "0 8 ? * TUE#2", "15 10 ? * FRIL"})
  void acceptsWhatItSuggestsForAws(String expression) {
    assertThat(problems(expression)).isEmpty();
  }

  @Test
  void repeatsNoControlCharacter() {
    assertThatThrownBy(() -> problems("TZ=\033[2J * * * * *")).message().doesNotContain("\033");
  }
}
