package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a job owes after several jumps of the database's clock. */
class RepeatedClockJumpTest extends JobPlanFixture {
  private static final Instant WEEK_EARLIER = hour(-168);

  @Test
  void j4_aJumpBackOwesNothingAfterTheClockReturns() {
    // An earlier jump has left a closed range at the time to which the clock goes again.
    runAt(WEEK_EARLIER);
    runAt(minute(31));
    now = hour(240);
    deploy(AT_FORTY.catchUp(1_000));
    runAt(minute(32));
    assertThat(runAt(minute(40))).containsExactly(minute(40));
    // The clock passes the deployment once more, and the job forgets its earlier changes.
    runAt(hour(241));
    runAt(minute(41));
    runAt(WEEK_EARLIER.plusSeconds(60));
    assertThat(runAt(WEEK_EARLIER.plusSeconds(40 * 60))).hasSize(1);
    missed.clear();

    assertThat(runAt(minute(42))).isEmpty();
    assertThat(runAt(minute(100))).containsExactly(minute(100));
    assertThat(missed).isEmpty();
  }

  @Test
  void j4_severalStepsBackKeepTheReplacedSchedules() {
    setPaused(true);
    now = minute(90);
    deploy(AT_FORTY.catchUp(1_000));
    for (int step = 0; step < 8; step++) {
      runAt(minute(-200 - 2 * step));
    }
    setPaused(false);

    assertThat(runAt(minute(110))).containsExactly(hour(1), minute(100));
  }

  @Test
  void aCorrectionInTwoStepsDoesNotExtendTheReplacedSchedule() {
    setPaused(true);
    now = hour(6);
    deploy(AT_FORTY.catchUp(1_000));
    runAt(minute(130));
    runAt(minute(31));
    setPaused(false);

    assertThat(runAt(minute(165))).containsExactly(minute(40), minute(100), minute(160));
  }

  @Test
  void j4_theRangeOfAnEarlierJumpDoesNotHideAReplacedSchedule() {
    runAt(hour(240));
    runAt(minute(31));
    setPaused(true);
    now = minute(90);
    deploy(AT_FORTY);
    runAt(WEEK_EARLIER);
    setPaused(false);
    missed.clear();

    runAt(hour(250));

    assertThat(missed).extracting(RunRecord::scheduledFor).containsExactly(hour(1));
  }

  @Test
  void aClockThatKeepsGoingBackDoesNotOverflowTheColumn() {
    now = hour(240);
    deploy(AT_FORTY);
    for (int hours = 0; hours < 200; hours++) {
      runAt(hour(-hours));
    }

    assertThat(JobCodec.detailColumn(row.cursor().skips(), row.changes().format()))
        .hasSizeLessThanOrEqualTo(JobCodec.MAX_DETAIL);
  }

  @ParameterizedTest
  @ValueSource(longs = {3_127_078_553L, 3_127_080_428L})
  @Tag("simulation")
  void seedsWithSeveralLongJumpsKeepTheRules(long seed) throws SQLException {
    assertThat(JobSimulation.violation(seed, Optional.empty())).isEmpty();
  }
}
