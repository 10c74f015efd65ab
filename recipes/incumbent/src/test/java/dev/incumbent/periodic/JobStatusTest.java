package dev.incumbent.periodic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.periodic.JobStatus.FailedRuns;
import dev.incumbent.periodic.PeriodicRun.Result;
import dev.incumbent.session.SessionId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job's status through a history of 16 ends, in virtual time. */
class JobStatusTest {
  private static final Instant NIGHT = Instant.parse("2027-01-10T02:00:00Z");
  private static final Duration DAY = Duration.ofDays(1);

  private final List<ElectionView.Past> history = new ArrayList<>();
  private JobSchedule schedule = JobSchedule.every(DAY).at(LocalTime.of(2, 0), ZoneOffset.UTC);
  private Optional<ElectionView.Run> lastRun = Optional.empty();
  private Instant now = NIGHT;
  private long token;

  @Test
  void theLastSuccessOutlivesAnyNumberOfFailuresAndSkippedCallers() {
    PeriodicRun success = run("a", Result.SUCCEEDED);
    now = NIGHT.plus(DAY);
    PeriodicRun failure = success;
    for (int i = 0; i < 40; i++) {
      failure = run("b", Result.FAILED);
    }
    for (int i = 0; i < 40; i++) {
      end("c", EndReason.RESIGNED, JobRecord.detail(status(), status()));
    }

    assertThat(status().lastSuccess()).contains(success);
    assertThat(status().lastFailure()).contains(failure);
    assertThat(status().failuresAt(now).map(FailedRuns::count)).contains(40);
    assertThat(status().schedule()).contains(schedule);
    assertThat(JobRecord.runOf(history.getFirst())).isEmpty();
  }

  @Test
  void aJobBecomesOverdueWithoutAnyCaller() {
    run("a", Result.SUCCEEDED);
    // A tenth of the period, and twice the run's minute.
    Instant limit = NIGHT.plus(DAY).plus(Duration.ofMinutes(144 + 2));

    assertThat(status().isOverdue(limit)).isFalse();
    assertThat(status().isOverdue(limit.plusSeconds(1))).isTrue();
  }

  @Test
  void aJobThatNeverSucceedsIsOverdueFromItsFirstAttempt() {
    for (int i = 0; i < 40; i++) {
      run("a", Result.TIMED_OUT);
    }

    assertThat(status().dueAt()).contains(NIGHT);
    assertThat(status().isOverdue(NIGHT.plus(Duration.ofHours(3)))).isTrue();
  }

  @Test
  void attemptsAreCountedPerPeriodAndIncludeCrashes() {
    run("a", Result.FAILED);
    end("b", EndReason.EXPIRED, "");
    assertThat(status().failuresAt(now).map(FailedRuns::count)).contains(2);
    assertThat(status().lastFailure().map(PeriodicRun::outcome)).contains("cut short");

    now = NIGHT.plus(DAY);
    assertThat(status().failuresAt(now)).isEmpty();
    assertThat(status().isFailed()).isTrue();
    run("a", Result.SUCCEEDED);
    assertThat(status().isFailed()).isFalse();
  }

  @Test
  void aLeaderThatDiesBetweenTwoRunsHasNotFailed() {
    run("a", Result.SUCCEEDED);
    end("b", EndReason.CRASHED, "");

    assertThat(status().lastFailure()).isEmpty();
  }

  @Test
  void aSuccessOfAnEarlierVersionCounts() {
    run("new", Result.FAILED);
    Instant began = now;
    end("old", EndReason.RESIGNED, "");
    lastRun = Optional.of(new ElectionView.Run(new FencingToken(token), began.toEpochMilli()));

    assertThat(status().lastSuccess())
        .contains(PeriodicRun.unrecorded("old", began, Result.SUCCEEDED));
    assertThat(status().isFailed()).isFalse();
    assertThat(status().dueAt()).contains(NIGHT.plus(DAY));
  }

  @Test
  void theLongestNamesFitADetailAndStayWholeWhileTheirEndIsKept() {
    schedule =
        schedule
            .at(LocalTime.of(2, 0, 30), ZoneId.of("America/Argentina/ComodRivadavia"))
            .overdueAfter(Duration.ofDays(365));
    PeriodicRun success = run("ü] [job ,=".repeat(23), Result.SUCCEEDED);
    PeriodicRun failure = run("😀".repeat(63), Result.CUT_SHORT);
    String detail = JobRecord.detail(status(), status());
    end("c", EndReason.CLOSED, "'run' got SIGTERM " + detail);

    assertThat(detail.getBytes(StandardCharsets.UTF_8).length).isLessThanOrEqualTo(220);
    assertThat(JobRecord.strip(history.get(0).detail())).isEqualTo("'run' got SIGTERM");
    assertThat(status().lastSuccess()).contains(success);
    assertThat(status().lastFailure()).contains(failure);
    assertThat(JobRecord.runOf(history.get(1))).contains(failure);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[job ]",
        "[job every=0]",
        "[job every=x ok=1]",
        "[job every=1000 at=25:00,UTC]",
        "[job every=1000 at=02:00]",
        "[job bad=1,2,3,NEW,a]",
        "[job ok=1,-9223372036854775808,0,a every=99999999999999999]"
      })
  void ignoresAMalformedRecord(String detail) {
    end("a", EndReason.RESIGNED, detail);

    assertThat(status()).isEqualTo(JobStatus.NONE);
  }

  private PeriodicRun run(String host, Result result) {
    PeriodicRun run =
        new PeriodicRun(host, now, Optional.of(Duration.ofMinutes(1)), result, OptionalInt.of(143));
    JobStatus before = status();
    String detail = JobRecord.detail(before.scheduled(schedule, now).after(run, now), before);
    end(host, EndReason.RESIGNED, detail);
    if (result == Result.SUCCEEDED) {
      lastRun =
          Optional.of(new ElectionView.Run(new FencingToken(token), run.start().toEpochMilli()));
    }
    return run;
  }

  private void end(String host, EndReason reason, String detail) {
    Instant granted = now;
    now = now.plusSeconds(60);
    history.add(
        0,
        new ElectionView.Past(
            new CandidateName(host),
            new SessionId(1, 2),
            new FencingToken(++token),
            new GrantId(1, 2),
            reason,
            granted.toEpochMilli(),
            now.toEpochMilli(),
            detail));
    history.subList(Math.min(16, history.size()), history.size()).clear();
  }

  private JobStatus status() {
    return JobRecord.statusOf(
        new ElectionView(
            new ElectionName("backup"),
            Optional.empty(),
            List.of(),
            history,
            Conditions.NONE,
            lastRun));
  }
}
