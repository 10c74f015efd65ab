package dev.incumbent.monitor.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.EndReason;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleParsingTest {
  private static final String NIGHTLY = "cron=1,UTC,30_4_*_*_*";

  /** Adds 16 successful runs, which are older than those that it has. */
  private static Listing withRuns(Listing job, String schedule) {
    for (int run = 0; run < 16; run++) {
      String record = "[job %s ok=%s,5,0,]".formatted(schedule, Listing.NOW.toEpochMilli() - run);
      job.ended(EndReason.RESIGNED, Duration.ZERO, record);
    }
    return job;
  }

  private static Listing job(String schedule) {
    return withRuns(new Listing("backup"), schedule);
  }

  private static HealthReport next(HealthReport last, Listing job, Instant at) {
    return last.next(List.of(job.listed()), at, _ -> true);
  }

  @Test
  void parsesTheScheduleOfAFullHistoryOnce() {
    List<String> parsed = new ArrayList<>();
    JobStatus status =
        JobRecord.statusOf(
            job(NIGHTLY).listed().view(),
            (expression, zone, _, start) -> {
              parsed.add(expression);
              return Optional.of(new CronTimes(CronSchedule.parse(expression, zone), start));
            },
            JobStatus.NONE);

    assertThat(parsed).containsExactly("30 4 * * *");
    assertThat(status.dueAt()).contains(Instant.parse("2026-03-02T04:30:00Z"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        NIGHTLY + " dst=1",
        NIGHTLY + " late=5",
        "cron=2,UTC,30_4_*_*_*",
        "cron=1,UTC,0_5_*_*_*"
      })
  void usesTheNewestScheduleOfAHistory(String newer) {
    assertThat(withRuns(job(newer), NIGHTLY).health().records().schedule())
        .isEqualTo(job(newer).health().records().schedule())
        .isNotEqualTo(job(NIGHTLY).health().records().schedule());
  }

  @Test
  void judgesAnUnchangedElectionAgainWithoutParsingIt() {
    HealthReport first = next(HealthReport.EMPTY, job(NIGHTLY), Listing.NOW);
    HealthReport later = next(first, job(NIGHTLY), Listing.NOW.plus(Duration.ofDays(2)));
    ElectionHealth served = later.withTable(Optional.empty(), "").getFirst();

    assertThat(first.elections().getFirst().problems()).isEmpty();
    assertThat(served.problems()).containsExactly(ElectionHealth.Problem.OVERDUE);
    assertThat(served.records()).isSameAs(first.elections().getFirst().records());
  }

  @ParameterizedTest
  @ValueSource(strings = {NIGHTLY, "cron=1,Europe/Berlin,0_2,14_*_*_MON-FRI dst=1 late=5"})
  void doesNotParseTheScheduleAgainAfterARun(String schedule) {
    HealthReport first = next(HealthReport.EMPTY, job(schedule), Listing.NOW);
    Listing failed =
        new Listing("backup")
            .ended(
                EndReason.RESIGNED,
                Duration.ZERO,
                "[job " + schedule + " bad=9,1,1,FAILED, tries=1,9]");
    JobStatus later = next(first, failed, Listing.NOW).elections().getFirst().records();

    assertThat(later.isFailed()).isTrue();
    assertThat(later.schedule())
        .containsSame(first.elections().getFirst().records().schedule().orElseThrow());
  }

  @Test
  void keepsOnlyTheRecordsOfTheLastRead() {
    HealthReport first = next(HealthReport.EMPTY, job(NIGHTLY), Listing.NOW);
    HealthReport changed = next(first, job("every=60000"), Listing.NOW);

    assertThat(changed.elections().getFirst().job().orElseThrow().schedule()).isEqualTo("every 1m");
    assertThat(next(changed, job(NIGHTLY), Listing.NOW).elections().getFirst().records())
        .isNotSameAs(first.elections().getFirst().records());
  }
}
