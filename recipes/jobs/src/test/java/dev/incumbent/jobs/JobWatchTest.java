package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.jobs.internal.problems.JobWatch;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Rows that go back, in virtual time. {@link JobSimulation} checks that no others are reported. */
class JobWatchTest {
  private final JobPlan plan = new JobPlan(JobDefinition.of("mail", "@hourly", ZoneOffset.UTC));
  private final JobWatch watch = new JobWatch("mail");
  private final JobRow first = ran(plan.created(0, hour(0)), hour(1));
  private final JobRow third = ran(ran(first, hour(2)), hour(3));
  private Duration elapsed = Duration.ZERO;

  private static Instant hour(int hour) {
    return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofHours(hour));
  }

  private JobRow started(JobRow row, Instant now) {
    return plan.step(row, now, new JobPlan.Leader("a", 1)).orElseThrow().row();
  }

  private JobRow ran(JobRow row, Instant now) {
    JobRow running = started(row, now);
    return running.withLatest(Runs.succeeded(running.latest().orElseThrow(), now));
  }

  private String poll(JobRow... rows) {
    for (JobRow row : rows) {
      watch.checkRollback(
          new Reading(hour(4), Map.of("mail", row), Map.of()), Optional.empty(), elapsed.toNanos());
    }
    return watch.problems().stream().map(WorkProblem::cause).collect(Collectors.joining());
  }

  @Test
  void namesTheLostInstantsAndSkipsForAnHour() {
    JobRow skipped =
        third.withSchedule(third.schedule(), third.cursor().skip(hour(5)), third.changes());

    assertThat(poll(skipped, first))
        .contains("from " + hour(2) + " to " + hour(3), "skip of " + hour(5));
    elapsed = Duration.ofMinutes(59);
    assertThat(poll(third)).isNotEmpty();
    elapsed = Duration.ofMinutes(61);
    assertThat(poll(third)).isEmpty();
  }

  @Test
  void noticesThatOnlyAResultWasLost() {
    assertThat(poll(ran(first, hour(2)), started(first, hour(2))))
        .contains("the instant " + hour(2));
  }

  @Test
  void noticesARunThatAnotherReplicaHasAlreadyRepeated() {
    assertThat(poll(ran(first, hour(2)), ran(first, hour(2).plusSeconds(30)))).contains("run 2");
  }

  @Test
  void aRowThatWasMissingOrStartsLaterIsANewJob() {
    poll(third);
    watch.checkRollback(new Reading(hour(4), Map.of(), Map.of()), Optional.empty(), 0);

    assertThat(poll(first, plan.created(0, hour(4)))).isEmpty();
  }
}
