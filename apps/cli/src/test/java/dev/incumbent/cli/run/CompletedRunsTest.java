package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.run.RunConfig.Repetition;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether a run is due, by what an election shows. */
@Tag("cli")
class CompletedRunsTest {
  private static final ElectionName ELECTION = new ElectionName("backup");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Repetition HOURLY =
      new Repetition(
          false, Optional.of(JobSchedule.every(HOUR)), false, OptionalInt.empty(), false);
  private static final Repetition SKIPPING =
      new Repetition(false, Optional.of(JobSchedule.every(HOUR)), true, OptionalInt.empty(), false);
  private static final Repetition ONCE =
      new Repetition(true, Optional.empty(), false, OptionalInt.empty(), false);

  @TempDir Path directory;
  private Coordinator coordinator;

  @BeforeEach
  void connect() {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    coordinator = Coordinators.connect(uri, ClientConfig.of("runs"));
  }

  @AfterEach
  void close() {
    coordinator.close();
  }

  @Test
  void aRunIsDueWhenNineTenthsOfThePeriodHavePassed() {
    assertThat(runs(HOURLY).findSettled(Optional.empty())).isEmpty();
    assertThat(runs(HOURLY).findSettled(completed(3, 55))).isEmpty();
    assertThat(runs(HOURLY).findSettled(completed(3, 53)))
        .hasValueSatisfying(
            it -> assertThat(it.why()).contains("token 3", "the next run is due at"));
  }

  @Test
  void aRunOfAClockThatIsFarAheadIsAnErrorAndNoReasonToWait() {
    assertThatThrownBy(() -> runs(HOURLY).begin(completed(3, -61)))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("Correct whichever clock is wrong");
    runs(HOURLY).begin(completed(3, -59));
  }

  @Test
  void onceConsidersRunsCompletedSinceItStartedWaiting() {
    CompletedRuns runs = runs(ONCE);
    runs.begin(completed(3, 0));

    assertThat(runs.findSettled(completed(3, 0))).isEmpty();
    assertThat(runs.findSettled(completed(4, 0))).isPresent();
  }

  @ParameterizedTest
  @EnumSource(EndReason.class)
  void anInterruptedRunIsRepeatedUnlessConfiguredOtherwise(EndReason reason) {
    boolean known =
        switch (reason) {
          case RESIGNED, HANDED_OVER, CLOSED, PROMOTION_FAILED, UNHEALTHY -> true;
          default -> false;
        };

    assertThat(runs(HOURLY).findSettled(ended(reason, 7, 10))).isEmpty();
    assertThat(runs(SKIPPING).findSettled(ended(reason, 7, 10)).isEmpty()).isEqualTo(known);
    assertThat(runs(SKIPPING).findSettled(ended(reason, 7, 55))).isEmpty();
    assertThat(runs(SKIPPING).findSettled(ended(reason, 2, 10)))
        .as("a later one was completed, long ago")
        .isEmpty();
  }

  @Test
  void remembersOnlyAsManyOwnLeadershipsAsAHistoryCanList() {
    CompletedRuns runs = runs(HOURLY);

    for (long token = 7; token <= 1_007; token++) {
      runs.leads(leadership(new FencingToken(token)));
    }

    assertThat(ended(EndReason.LOST, 8, 10).flatMap(runs::findUnknown)).isEmpty();
    assertThat(ended(EndReason.LOST, 7, 10).flatMap(runs::findUnknown)).isPresent();
  }

  private static Leadership leadership(FencingToken token) {
    return (Leadership)
        Proxy.newProxyInstance(
            Leadership.class.getClassLoader(),
            new Class<?>[] {Leadership.class},
            (_, _, _) -> token);
  }

  /** Else the next run would look older than the last one, and would not be recorded. */
  @Test
  void aRunsStartTimeFollowsThePreviousOneDespiteClockSkew() {
    Instant ahead = Instant.now().plusSeconds(600);
    ElectionView.Run last = new ElectionView.Run(new FencingToken(3), ahead.toEpochMilli());

    Instant next = runs(HOURLY).beginning(Optional.of(view(List.of(), Optional.of(last))));

    assertThat(next).isAfter(Instant.ofEpochMilli(last.beganAtMillis()));
    assertThat(runs(HOURLY).beginning(completed(3, 5))).isBefore(ahead);
  }

  /** Else a late takeover would take the next period's run away, and a long run be repeated. */
  @Test
  void aRunCountsFromWhenItsProcessWasStarted() throws Exception {
    CompletedRuns waits =
        runs(
            new Repetition(
                false,
                Optional.of(JobSchedule.every(Duration.ofSeconds(2))),
                false,
                OptionalInt.empty(),
                false));
    Instant started = Instant.now();
    ElectionView.Run run = new ElectionView.Run(new FencingToken(3), started.toEpochMilli());
    TimeUnit.SECONDS.sleep(2);

    assertThat(waits.beginning(completed(3, 90))).isBefore(started.plusSeconds(1));
    assertThat(waits.findSettled(Optional.of(view(List.of(), Optional.of(run))))).isPresent();
  }

  private CompletedRuns runs(Repetition repetition) {
    return new CompletedRuns(
        coordinator.elections(), ELECTION, repetition, System.nanoTime(), Optional.empty());
  }

  private static long minutesAgo(long minutes) {
    return Instant.now().minus(Duration.ofMinutes(minutes)).toEpochMilli();
  }

  private static Optional<ElectionView> completed(long token, long minutesAgo) {
    ElectionView.Run run = new ElectionView.Run(new FencingToken(token), minutesAgo(minutesAgo));
    return Optional.of(view(List.of(), Optional.of(run)));
  }

  /** The last completed run, with token 3, is a day old. */
  private static Optional<ElectionView> ended(EndReason reason, long token, long minutesAgo) {
    ElectionView.Past past =
        new ElectionView.Past(
            new CandidateName("a"),
            new SessionId(1, 2),
            new FencingToken(token),
            new GrantId(1, 2),
            reason,
            minutesAgo(minutesAgo),
            minutesAgo(0),
            "");
    ElectionView.Run run = new ElectionView.Run(new FencingToken(3), minutesAgo(24 * 60));
    return Optional.of(view(List.of(past), Optional.of(run)));
  }

  private static ElectionView view(
      List<ElectionView.Past> history, Optional<ElectionView.Run> run) {
    return new ElectionView(ELECTION, Optional.empty(), List.of(), history, Conditions.NONE, run);
  }
}
