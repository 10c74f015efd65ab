package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.jobs.internal.problems.JobWatch;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostPauseTest extends JobPlanFixture {
  private final JobWatch watch = new JobWatch("job");
  private final JobRow createdAgain = plan.created(0, hour(2));

  private static JobRow other(Instant created) {
    return new JobPlan(JobDefinition.onRequest("other")).created(0, created);
  }

  private List<String> poll(JobRow... rows) {
    Map<String, JobRow> table = Stream.of(rows).collect(Collectors.toMap(JobRow::job, it -> it));
    watch.checkRollback(new Reading(hour(2), table, Map.of()), Optional.empty(), 0);
    return watch.problems().stream().map(WorkProblem::cause).toList();
  }

  @BeforeEach
  void pause() {
    setPaused(true);
    poll(row, other(START));
  }

  @Test
  void reportsThePauseWhenTheJobIsCreatedAgain() {
    assertThat(poll()).isEmpty();
    assertThat(poll(other(hour(2)))).isEmpty();

    assertThat(poll(createdAgain, other(hour(2)))).singleElement().asString().contains("emptied");
  }

  @Test
  void reportsThePauseIfAnotherReplicaHasCreatedTheJobBetweenTwoPolls() {
    assertThat(poll(createdAgain)).singleElement().asString().contains("Pause it again");
  }

  @Test
  void ignoresTheRemovalOfOneJob() {
    poll(other(START));

    assertThat(poll(createdAgain, other(START))).isEmpty();
  }

  @Test
  void ignoresAResumeAndALaterEmptying() {
    JobRow resumed =
        new JobRow(
            "job",
            1,
            row.schedule(),
            row.cursor(),
            row.changes(),
            false,
            row.request(),
            0,
            row.earlierSuccess(),
            false,
            row.latest());

    assertThat(poll(resumed)).isEmpty();
    poll();
    assertThat(poll(createdAgain)).isEmpty();
  }
}
