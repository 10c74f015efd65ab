package dev.incumbent.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ScheduleOptionsTest {
  private static final String ZONE = "Europe/Berlin";

  private static JobSchedule.Cron cron(String expression) {
    return CommandLine.populateCommand(new ScheduleOptions(), "--cron", expression, "--zone", ZONE)
        .schedule("backup", Instant.EPOCH)
        .flatMap(JobSchedule::cron)
        .orElseThrow();
  }

  @Test
  void adjustsOnlyATimeThatTheClocksSkipOrRepeat() {
    assertThat(cron("30 2 * * *").isAdjustedForDst()).isTrue();
    assertThat(cron("30 4 * * *").isAdjustedForDst()).isFalse();
  }

  @Test
  void theLongestExpressionStillFitsWhenItIsAdjusted() {
    String longest = "10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,2,3 2 * * *";

    assertThat(longest + ZONE).hasSize(JobRecord.MAX_CRON_LENGTH);
    assertThat(cron(longest).isAdjustedForDst()).isTrue();
  }
}
