package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.run.CompletedRuns.Settled;
import dev.incumbent.cli.run.RunConfig.Repetition;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.periodic.PeriodicRun.Result;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which instants the hosts of {@code run --cron} run, in virtual time. */
@Tag("cli")
class CronCursorTest {
  private static final ElectionName ELECTION = new ElectionName("backup");
  private static final String NIGHTLY = "0 2 * * *";
  private static final Instant MONDAY = Instant.parse("2026-01-05T00:00:00Z");

  private final List<Instant> runs = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<ElectionView.Past> history = new ArrayList<>();
  private Optional<ElectionView.Run> lastRun = Optional.empty();
  private Instant now = at(0, 12);
  private long token;

  @Test
  void aNewJobOwesNothingAndLaterOnlyItsOwnDays() {
    Host host = new Host("0 2 * * MON-FRI");
    passUntil(at(8, 1), host, new Host("0 2 * * MON-FRI"));

    assertThat(runs).containsExactly(at(1, 2), at(2, 2), at(3, 2), at(4, 2), at(7, 2));
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-03-29T01:00:00Z", "2026-10-25T00:00:00Z"})
  void anAdjustedTimeRunsOnceWhenTheClocksChangeAndIsNotOverdue(Instant once) {
    CronSchedule schedule = CronSchedule.parse(NIGHTLY, ZoneId.of("Europe/Berlin")).adjustForDst();
    now = once.minus(Duration.ofHours(12));
    passUntil(once.plus(Duration.ofHours(12)), new Host(schedule), new Host(schedule));

    assertThat(runs).containsExactly(once);
    assertThat(status().isOverdue(now)).isFalse();
    assertThat(status().schedule().orElseThrow().toString()).endsWith("adjusted for DST");
  }

  @Test
  void hostsThatNameNoZoneFollowTheStoredOne() {
    Host first = new Host(CronSchedule.parse(NIGHTLY, ZoneId.of("UTC")), true);
    Host second = new Host(CronSchedule.parse(NIGHTLY, ZoneId.of("Europe/Berlin")), true);
    passUntil(at(2, 12), first, second);
    passUntil(at(3, 12), second);
    assertThat(runs).containsExactly(at(1, 2), at(2, 2), at(3, 2));

    runs.clear();
    Host moving = new Host(CronSchedule.parse(NIGHTLY, ZoneId.of("America/Lima")));
    passUntil(at(5, 12), moving, second);

    assertThat(runs).containsExactly(at(4, 7), at(5, 7));
  }

  @Test
  void aWeekendIsNotOverdueButAMissedMondayIs() {
    passUntil(at(4, 3), new Host("0 2 * * MON-FRI"));

    assertThat(status().dueAt()).contains(at(7, 2));
    assertThat(status().isOverdue(at(7, 3))).isFalse();
    assertThat(status().isOverdue(at(7, 5))).isTrue();
  }

  @Test
  void instantsThatPassWhileEveryHostIsDownCauseOneRunEvenBeforeTheFirst() {
    new Host(NIGHTLY).poll();
    now = at(3, 12);

    passUntil(at(4, 3), new Host(NIGHTLY), new Host(NIGHTLY));

    assertThat(runs).containsExactly(at(3, 2), at(4, 2));
    assertThat(warnings).singleElement().asString().contains("due at " + at(1, 2));
  }

  @Test
  void aChangedScheduleOwesNothingUnlessTheOldOneIsBehind() {
    passUntil(at(1, 12), new Host(NIGHTLY));
    passUntil(at(1, 13), new Host("0 9 * * *"));
    assertThat(runs).containsExactly(at(1, 2));

    now = at(2, 12);
    new Host("0 10 * * *").poll();
    assertThat(runs).containsExactly(at(1, 2), at(2, 10));
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILED", "TIMED_OUT"})
  void aRestartDoesNotRepeatAFailedInstant(Result result) {
    passUntil(at(1, 12), hostWhoseRuns(result));
    passUntil(at(1, 15), hostWhoseRuns(result));
    passUntil(at(2, 3), new Host(NIGHTLY));

    assertThat(runs).containsExactly(at(1, 2), at(2, 2));
    assertThat(warnings).filteredOn(it -> it.contains("failed before this process")).hasSize(2);
  }

  @Test
  void aRestartRepeatsAnInstantThatWasCutShortUntilItHasFailed() {
    passUntil(at(1, 12), hostWhoseRuns(Result.CUT_SHORT));
    passUntil(at(1, 15), hostWhoseRuns(Result.FAILED));
    passUntil(at(1, 18), new Host(NIGHTLY));

    assertThat(runs).containsExactly(at(1, 2), at(1, 2));
  }

  @Test
  void aRestartRetriesAFailedInstantWhileAttemptsAreLeft() {
    passUntil(at(1, 12), hostWhoseRuns(Result.FAILED));
    for (int restart = 0; restart < 2; restart++) {
      Host host = hostWhoseRuns(Result.FAILED);
      host.maxAttempts = OptionalInt.of(2);
      host.poll();
    }

    assertThat(runs).containsExactly(at(1, 2), at(1, 2));
  }

  @Test
  void aRestartRunsAMissedInstantThatFollowsAFailedOne() {
    passUntil(at(1, 12), hostWhoseRuns(Result.FAILED));
    now = at(2, 12);
    new Host(NIGHTLY).poll();

    assertThat(runs).containsExactly(at(1, 2), at(2, 2));
  }

  @Test
  void aHostThatHadStartedTriesAnInstantThatFailedElsewhereHoweverLateItJoins() {
    Host late = new Host(NIGHTLY);
    passUntil(at(1, 12), hostWhoseRuns(Result.FAILED));
    late.poll();

    assertThat(runs).containsExactly(at(1, 2), at(1, 2));
  }

  private Host hostWhoseRuns(Result result) {
    Host host = new Host(NIGHTLY);
    host.result = result;
    return host;
  }

  @ParameterizedTest
  @EnumSource(Result.class)
  void aClockThatJumpsAYearAheadOnceDoesNotUseUpTheFuture(Result resultOfTheJump) {
    Host host = new Host(NIGHTLY);
    host.maxAttempts = OptionalInt.of(1);
    host.skipsUnknown = true;
    passUntil(at(1, 12), host);
    host.offset = Duration.ofDays(365);
    host.result = resultOfTheJump;
    host.poll();
    host.offset = Duration.ZERO;
    host.result = Result.SUCCEEDED;
    assertThat(runs).containsExactly(at(1, 2), at(366, 2));
    runs.clear();

    passUntil(at(5, 1), host, new Host(NIGHTLY));

    // A successful run under the wrong clock stands in for the next instant.
    assertThat(runs).endsWith(at(3, 2), at(4, 2)).doesNotHaveDuplicates().doesNotContain(at(1, 2));
    assertThat(runs.contains(at(2, 2))).isEqualTo(resultOfTheJump != Result.SUCCEEDED);
    assertThat(status().dueAt()).contains(at(5, 2));
  }

  @Test
  void aJobThatWasFirstStartedAYearAheadStartsAgainWhenTheClockIsCorrected() {
    now = at(365, 12);
    Host host = new Host(NIGHTLY);
    host.poll();
    now = at(0, 12);

    passUntil(at(2, 3), host);

    assertThat(runs).containsExactly(at(1, 2), at(2, 2));
  }

  @Test
  void aHostWhoseClockIsDaysBehindRepeatsNothingWhileAnotherRunsTheJob() {
    Host right = new Host(NIGHTLY);
    Host behind = new Host(NIGHTLY);
    passUntil(at(5, 12), right, behind);
    behind.offset = Duration.ofDays(-2).plusHours(3);
    runs.clear();

    passUntil(at(9, 1), behind, right);

    assertThat(runs).containsExactly(at(6, 2), at(7, 2), at(8, 2));
    assertThat(warnings).isNotEmpty().allMatch(it -> it.contains("Check the hosts' clocks"));
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILED", "CUT_SHORT"})
  void onUnknownSkipLeavesOutOnlyTheInstantThatWasCutShort(Result first) {
    Host dies = new Host(NIGHTLY);
    dies.result = first;
    // Its clock is a little ahead of the coordinator's.
    dies.offset = Duration.ofSeconds(1);
    Host skips = new Host(NIGHTLY);
    skips.skipsUnknown = true;
    passUntil(at(1, 1), dies, skips);
    now = at(1, 2).minusSeconds(1);
    dies.poll();
    now = at(1, 2);

    passUntil(at(2, 3), skips);

    assertThat(runs).filteredOn(at(1, 2)::equals).hasSize(first == Result.FAILED ? 2 : 1);
    assertThat(runs).endsWith(at(2, 2));
  }

  @Test
  void theLongestExpressionSurvivesInARecordWithBothRuns() {
    String cron = "0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23 2 * * *";
    assertThat(cron + "UTC").hasSize(JobRecord.MAX_CRON_LENGTH);
    Host host = new Host(cron);
    passUntil(at(1, 4), host);
    host.result = Result.TIMED_OUT;
    passUntil(at(2, 4), host);

    assertThat(history.getFirst().detail().length()).isLessThanOrEqualTo(220);
    assertThat(status().schedule()).contains(host.cursor.schedule());
    assertThat(JobRecord.statusOf(view().orElseThrow()).lastSuccess())
        .as("without a parser")
        .isPresent();
  }

  private static Instant at(int day, int hour) {
    return MONDAY.plus(Duration.ofDays(day).plusHours(hour));
  }

  private void passUntil(Instant end, Host... hosts) {
    for (; now.isBefore(end); now = now.plus(Duration.ofHours(1))) {
      List.of(hosts).forEach(Host::poll);
    }
  }

  private Optional<ElectionView> view() {
    return Optional.of(
        new ElectionView(ELECTION, Optional.empty(), List.of(), history, Conditions.NONE, lastRun));
  }

  private JobStatus status() {
    return CronTimes.statusOf(view().orElseThrow());
  }

  /** Takes turns as {@link CronRunner} does, with a command that takes no time. */
  private final class Host {
    final CronCursor cursor;
    Duration offset = Duration.ZERO;
    Result result = Result.SUCCEEDED;
    OptionalInt maxAttempts = OptionalInt.empty();
    boolean skipsUnknown;
    private boolean started;

    Host(String cron) {
      this(CronSchedule.parse(cron, ZoneId.of("UTC")));
    }

    Host(CronSchedule schedule) {
      this(schedule, false);
    }

    Host(CronSchedule schedule, boolean takesStoredZone) {
      CronTimes times = new CronTimes(schedule, now);
      cursor =
          new CronCursor(
              ELECTION,
              times,
              takesStoredZone,
              Optional.empty(),
              () -> now.plus(offset),
              () -> Duration.between(MONDAY, now).toNanos());
    }

    void poll() {
      while (!started || cursor.needsTurn()) {
        started = true;
        cursor.startTurn();
        Repetition repetition =
            new Repetition(false, Optional.of(cursor.schedule()), skipsUnknown, maxAttempts, false);
        CompletedRuns completed =
            new CompletedRuns(null, ELECTION, repetition, 0, Optional.of(cursor));
        completed.begin(view());
        Optional<Settled> settled = completed.findSettled(view());
        settled.filter(it -> !it.completed()).ifPresent(it -> warnings.add(it.why()));
        if (settled.isEmpty()) {
          lead(completed);
        }
      }
    }

    private void lead(CompletedRuns completed) {
      FencingToken granted = new FencingToken(++token);
      JobStatus before = status();
      JobStatus after = before.scheduled(cursor.schedule(), now);
      cursor.markStored();
      boolean crashes = false;
      if (completed.findSettled(view()).isEmpty()) {
        completed.findMissed(view()).ifPresent(warnings::add);
        Instant began = completed.beginning(view());
        Instant instant = completed.scheduledFor().orElseThrow();
        runs.add(instant);
        after =
            after.after(
                new PeriodicRun(
                    "a", now.plus(offset), Optional.of(Duration.ZERO), result, OptionalInt.of(0)),
                instant);
        crashes = result == Result.CUT_SHORT;
        if (result == Result.SUCCEEDED) {
          lastRun = Optional.of(new ElectionView.Run(granted, began.toEpochMilli()));
        }
      }
      // A jump of the clock shows in a store's times, which are those of the writer.
      long millis = (offset.toDays() > 0 ? now.plus(offset) : now).toEpochMilli();
      history.add(
          0,
          new ElectionView.Past(
              new CandidateName("a"),
              new SessionId(1, 2),
              granted,
              new GrantId(1, 2),
              crashes ? EndReason.CRASHED : EndReason.RESIGNED,
              millis,
              millis,
              crashes ? "" : JobRecord.detail(after, before)));
    }
  }
}
