package dev.incumbent.monitor.dashboard;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.monitor.dashboard.Concern.Kind;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.read.JobSource;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobRulesTest {
  private static final String HOURLY = "0 * * * *";
  private static final JobSource SOURCE =
      new JobSource(
          "",
          List.of("--user", "o'brien"),
          true,
          ZERO,
          () -> {
            throw new AssertionError("the rules read nothing");
          });

  private static Listing election() {
    return new Listing("job/invoices");
  }

  private static JobInfo job(String cron, Duration overdue, boolean failed, RunRecord last) {
    return new JobInfo(
        "invoices",
        Optional.of(CronSchedule.parse(cron, ZoneOffset.UTC)),
        false,
        false,
        Optional.empty(),
        overdue,
        Optional.empty(),
        failed,
        Optional.ofNullable(last),
        false,
        Optional.empty());
  }

  /** A run whose latest attempt started, and unless it is running also ended, so long ago. */
  private static RunRecord run(RunState state, Duration ago, int failures) {
    Instant at = Listing.NOW.minus(ago);
    return new RunRecord(
        "invoices",
        3,
        at,
        Optional.empty(),
        state,
        1,
        failures,
        at,
        Optional.of(at).filter(_ -> state != RunState.RUNNING),
        Optional.of(at.plus(ofMinutes(5))).filter(_ -> state == RunState.RETRYING),
        "anna",
        7,
        failures == 0 ? "" : "x".repeat(1_000));
  }

  private static List<Concern> concerns(JobInfo job, Listing election) {
    return concerns(job, election, Listing.NOW);
  }

  private static List<Concern> concerns(JobInfo job, Listing election, Instant electionReadAt) {
    HealthReport report = HealthReport.of(List.of(election.listed()), electionReadAt);
    return new ElectionConcerns(
            report.withJobs(List.of(job), Listing.NOW, _ -> false).getFirst(),
            Optional.of(SOURCE),
            Listing.NOW)
        .concerns();
  }

  private static List<Kind> kinds(JobInfo job, Listing election) {
    return concerns(job, election).stream().map(Concern::kind).toList();
  }

  @Test
  void aRunThatHasNotStartedIsOverdueAfterAMinute() {
    assertThat(kinds(job(HOURLY, ofSeconds(60), false, null), election())).isEmpty();
    Concern overdue = concerns(job(HOURLY, ofSeconds(61), false, null), election()).getFirst();
    assertThat(overdue.kind()).isEqualTo(Kind.OVERDUE);
    assertThat(overdue.dueAt()).contains(Listing.NOW.minusSeconds(61));
    assertThat(overdue.remedies().getFirst().command())
        .isEqualTo("incumbent jobs history invoices --user 'o'\\''brien' --url <jdbc-url>");
  }

  @Test
  void anOverdueJobShowsItsRecentErrorAndIsNotOfferedForDeletion() {
    JobInfo late = job(HOURLY, ofMinutes(5), false, null);
    Listing failing = election();
    for (int i = 0; i < 3; i++) {
      failing.ended(EndReason.PROMOTION_FAILED, ofSeconds(i), "the server is read-only");
    }

    assertThat(concerns(late, failing))
        .hasSize(2)
        .allMatch(it -> it.detail().endsWith("Last error: the server is read-only"))
        .flatMap(Concern::remedies)
        .noneMatch(it -> it.command().contains("remove") || it.command().contains("--ttl"));
    Listing retired = election().ended(EndReason.RESIGNED, ofHours(1), "error: long ago");
    assertThat(concerns(late, retired).getFirst().remedies())
        .anyMatch(it -> it.command().contains("remove"));
  }

  @Test
  void anErrorExplainsAnOverdueJobOnlyWhileItKeepsTheRunFromStarting() {
    Listing earlier = election().ended(EndReason.PROMOTION_FAILED, ofMinutes(9), "read-only");
    assertThat(concerns(job(HOURLY, ofMinutes(5), false, null), earlier).getFirst().detail())
        .isEqualTo("No replica is running it.");
    RunRecord waiting = run(RunState.RETRYING, ofMinutes(4), 1);
    assertThat(concerns(job(HOURLY, ofHours(3), false, waiting), election()).getFirst().detail())
        .startsWith("An error keeps the job from running. Last error: xxx");
  }

  @Test
  void aCommandWithAnUnknownTimeZoneIsUnreadable() {
    String record = "[job cron=1,%s,0_*_*_*_*]";
    Listing known = new Listing("a").ended(EndReason.RESIGNED, ZERO, record.formatted("UTC"));
    Listing newer = new Listing("a").ended(EndReason.RESIGNED, ZERO, record.formatted("Mars/Base"));

    assertThat(known.concerns()).extracting(Concern::kind).containsExactly(Kind.OVERDUE);
    assertThat(newer.concerns()).extracting(Concern::kind).containsExactly(Kind.UNREADABLE);
  }

  @Test
  void aJobThatIsCatchingUpIsNotOverdueUntilItStops() {
    RunRecord justEnded = run(RunState.SUCCEEDED, ofSeconds(1), 0);
    assertThat(kinds(job(HOURLY, ofMinutes(10), false, justEnded), election())).isEmpty();
    RunRecord longAgo = run(RunState.SUCCEEDED, ofMinutes(2), 0);
    assertThat(kinds(job(HOURLY, ofMinutes(10), false, longAgo), election()))
        .containsExactly(Kind.OVERDUE);
  }

  @Test
  void aRunningJobIsOverdueOnlyAfterAMinuteWithoutALeader() {
    JobInfo running = job(HOURLY, ofMinutes(30), false, run(RunState.RUNNING, ofMinutes(30), 0));
    assertThat(kinds(running, election().led(100))).isEmpty();
    assertThat(kinds(running, election().led(10_000))).isEmpty();
    assertThat(kinds(running, election())).isEmpty();
    assertThat(kinds(running, election().ended(EndReason.RESIGNED, ofSeconds(1), ""))).isEmpty();
    assertThat(kinds(running, election().led(61_000))).containsExactly(Kind.OVERDUE);
    assertThat(kinds(running, election().ended(EndReason.EXPIRED, ofMinutes(2), "")))
        .containsExactly(Kind.OVERDUE);
  }

  @Test
  void anOutdatedElectionHidesNoIdleJobAndDoesNotApplyToALaterAttempt() {
    Listing vacant = election().ended(EndReason.RESIGNED, ofHours(1), "");
    Instant lost = Listing.NOW.minus(ofMinutes(20));
    JobInfo idle = job(HOURLY, ofMinutes(5), false, run(RunState.SUCCEEDED, ofMinutes(10), 0));
    assertThat(concerns(idle, vacant, lost)).hasSize(1);
    JobInfo running = job(HOURLY, ofMinutes(5), false, run(RunState.RUNNING, ofMinutes(5), 0));
    assertThat(concerns(running, vacant, lost)).isEmpty();
  }

  @Test
  void aRunOfOverAnHourIsOverdueOnceItHoldsUpTheNextOne() {
    RunRecord run = run(RunState.RUNNING, ofHours(3), 0);
    assertThat(kinds(job("0 9 * * *", ofHours(3), false, run), election().led(100))).isEmpty();
    assertThat(kinds(job(HOURLY, ofHours(3), false, run), election().led(100)))
        .containsExactly(Kind.OVERDUE);
  }

  @Test
  void aRunThatWaitsForItsRetryIsOverdueIfTheRetryDoesNotStart() {
    RunRecord waiting = run(RunState.RETRYING, ofMinutes(4), 1);
    assertThat(kinds(job(HOURLY, ofMinutes(4), false, waiting), election()))
        .containsExactly(Kind.RETRYING);
    RunRecord late = run(RunState.RETRYING, ofMinutes(7), 1);
    assertThat(kinds(job(HOURLY, ofMinutes(7), false, late), election()))
        .containsExactly(Kind.OVERDUE, Kind.RETRYING);
  }

  @Test
  void aFailureStaysUntilARunSucceeds() {
    for (RunState state :
        List.of(RunState.FAILED, RunState.UNKNOWN, RunState.MISSED, RunState.RUNNING)) {
      assertThat(kinds(job(HOURLY, ZERO, true, run(state, ZERO, 0)), election()))
          .containsExactly(Kind.FAILED);
    }
    assertThat(kinds(job(HOURLY, ZERO, false, run(RunState.SUCCEEDED, ZERO, 2)), election()))
        .isEmpty();
  }

  @Test
  void aFailedPromotionBlocksAJobOnlyWhileARunIsDue() {
    Conditions.FailedPromotion failed =
        new Conditions.FailedPromotion(Listing.TOKEN, Listing.ANNA, "not claimed in time", 0);
    Listing election = election().conditions(false, false, null, failed);
    RunRecord last = run(RunState.SUCCEEDED, ofMinutes(5), 0);
    assertThat(kinds(job(HOURLY, ZERO, false, last), election)).isEmpty();
    assertThat(kinds(job(HOURLY, ofSeconds(1), false, last), election))
        .containsExactly(Kind.BLOCKED);
  }

  @Test
  void shortensALongError() {
    JobInfo failed = job(HOURLY, ZERO, true, run(RunState.FAILED, ZERO, 1));
    assertThat(concerns(failed, election()).getFirst().detail())
        .isEqualTo("The latest run on anna failed: " + "x".repeat(300) + "…");
  }

  @Test
  void advisesARunOnlyForTheInstantThatFailed() {
    RunRecord failed = run(RunState.FAILED, ofMinutes(9), 1);
    assertThat(
            concerns(job(HOURLY, ZERO, true, failed), election())
                .getFirst()
                .remedies()
                .getFirst()
                .command())
        .startsWith("incumbent jobs run invoices --for " + failed.scheduledFor());
    RunRecord later = run(RunState.RUNNING, ZERO, 0);
    assertThat(
            concerns(job(HOURLY, ZERO, true, later), election())
                .getFirst()
                .remedies()
                .getFirst()
                .command())
        .startsWith("incumbent jobs history invoices");
  }

  @Test
  void aHistoryThatIsOlderThanTheJobsRowLeadsToNoRun() {
    RunRecord failed = run(RunState.FAILED, ofMinutes(9), 1);
    assertThat(remedy(failed, failed)).startsWith("incumbent jobs run invoices");
    assertThat(remedy(failed, run(RunState.SUCCEEDED, ofMinutes(9), 0)))
        .startsWith("incumbent jobs history");
    assertThat(remedy(failed, run(RunState.RUNNING, ofMinutes(9), 0)))
        .startsWith("incumbent jobs history");
  }

  @Test
  void j3_anUnknownRunHasTheCommandThatRepeatsIt() {
    RunRecord unknown = run(RunState.UNKNOWN, ofMinutes(9), 0);
    assertThat(remedy(unknown, unknown))
        .startsWith("incumbent jobs run invoices")
        .contains("--for " + unknown.scheduledFor());
  }

  private static String remedy(RunRecord listed, RunRecord latest) {
    List<JobInfo> table = List.of(job(HOURLY, ZERO, false, latest));
    var job = HealthReport.EMPTY.withJobs(table, Listing.NOW, _ -> true).getFirst();
    return new ElectionConcerns(job, Optional.of(SOURCE), Listing.NOW)
        .remedy(listed, List.of())
        .command();
  }

  @Test
  void aSlowAttemptIsAWarningWhileItsReplicaIsAlive() {
    Optional<RunRecord> run = Optional.of(run(RunState.RUNNING, ofHours(3), 0));
    JobInfo slow =
        new JobInfo(
            "invoices",
            Optional.empty(),
            false,
            false,
            Optional.empty(),
            ofHours(3),
            Optional.empty(),
            false,
            run,
            true,
            Optional.empty());
    assertThat(kinds(slow, election().led(100)))
        .containsExactly(Kind.SLOW)
        .noneMatch(it -> it.critical);
    assertThat(kinds(slow, election().led(61_000))).containsExactly(Kind.OVERDUE);
  }
}
