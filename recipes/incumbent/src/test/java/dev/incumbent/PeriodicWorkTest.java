package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.spi.ForwardingLeadership;
import dev.incumbent.testing.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link LeadOptions#every}: its anchor, its limits, and what it records. */
@Tag("client")
@Timeout(120)
final class PeriodicWorkTest {
  private static final LeadOptions DAILY = LeadOptions.every(Duration.ofDays(1)).candidate("a");
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private final Replicas replicas = new Replicas();
  private final Incumbent replica = replicas.add("a");
  private final Logger logger = Logger.getLogger(Incumbent.class.getName());
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          logged.add(line.getLevel() + " " + line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    logger.addHandler(handler);
  }

  @AfterEach
  void close() {
    replicas.close();
    logger.removeHandler(handler);
  }

  @ParameterizedTest
  @CsvSource({
    "2027-03-27T14:00+01:00 2027-03-28T03:00+02:00 2027-03-29T02:30+02:00",
    "2027-10-30T14:00+02:00 2027-10-31T02:30+02:00 2027-11-01T02:30+01:00"
  })
  void runsAtItsTimeOfDayThroughAChangeOfDaylightSavingTime(String times) throws Exception {
    List<Instant> expected =
        List.of(times.split(" ", -1)).stream()
            .map(it -> OffsetDateTime.parse(it).toInstant())
            .toList();
    VirtualWaits waits = new VirtualWaits(expected.getFirst(), expected.get(2).plusSeconds(7200));
    List<Instant> runs = new ArrayList<>();
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    PeriodicWork work =
        new PeriodicWork(
            replica.coordinator(),
            DAILY.at(LocalTime.of(2, 30), BERLIN).job().orElseThrow(),
            _ -> runs.add(waits.now),
            waits,
            timer,
            () -> waits.now.toEpochMilli());

    Await.answer(replica.lead("report", leadership -> work.lead(waits.of(leadership))).finished());

    timer.shutdown();
    assertThat(runs).isEqualTo(expected);
  }

  @Test
  void showsASuccessWhileItLeadsAndAfterItHasLeft() {
    Candidacy candidacy = replica.lead("report", DAILY, _ -> {});
    Await.until(() -> status().lastSuccess().flatMap(PeriodicRun::duration).isPresent());
    JobStatus leading = status();
    assertThat(view().orElseThrow().history()).as("it still leads").isEmpty();

    candidacy.close();

    assertThat(view().orElseThrow().history().getFirst().reason()).isEqualTo(EndReason.RESIGNED);
    assertThat(status().lastSuccess()).isEqualTo(leading.lastSuccess());
    assertThat(status().lastSuccess().map(PeriodicRun::host)).contains("a");
    assertThat(status().isOverdue(Instant.now())).isFalse();
    assertThat(status().isOverdue(Instant.now().plus(Duration.ofHours(27)))).isTrue();
  }

  @Test
  void leavesTheApplicationsMetadataAloneAndReleasesOnceToStoreItsSchedule() {
    AtomicInteger runs = new AtomicInteger();
    Bytes address = Bytes.utf8("10.0.0.1");
    replica.lead("report", DAILY.campaign(it -> it.metadata(address)), _ -> runs.incrementAndGet());

    Await.until(
        () -> status().schedule().isPresent() && view().flatMap(ElectionView::holder).isPresent());

    assertThat(view().flatMap(ElectionView::holder).orElseThrow().metadata()).isEqualTo(address);
    assertThat(status().lastSuccess().flatMap(PeriodicRun::duration)).isPresent();
    assertThat(runs).hasValue(1);
  }

  @Test
  void allReplicasTogetherStopAtTheLimitOfAttempts() {
    AtomicInteger runs = new AtomicInteger();
    LeaderTask failing =
        _ -> {
          throw new IllegalStateException("attempt " + runs.incrementAndGet());
        };
    replica.lead("report", DAILY.maxAttempts(3), failing);
    replicas.add("b").lead("report", DAILY.candidate("b").maxAttempts(3), failing);

    Await.until(() -> hasLogged("WARNING job 'report' has failed 3 times"));

    assertThat(runs).hasValue(3);
    assertThat(status().lastFailure().map(PeriodicRun::result)).contains(PeriodicRun.Result.FAILED);
  }

  @Test
  void aRunThatReturnsAfterItsTimeLimitHasFailed() {
    replica.lead(
        "report",
        DAILY.maxRuntime(Duration.ofMillis(100)).maxAttempts(1),
        leadership -> leadership.stopSignal().asStage().toCompletableFuture().join());

    Await.until(() -> hasLogged("WARNING job 'report' has failed 1 times"));

    assertThat(hasLogged("WARNING job 'report' exceeded its run time limit of 100ms")).isTrue();
    assertThat(status().lastFailure().map(PeriodicRun::result))
        .contains(PeriodicRun.Result.TIMED_OUT);
    assertThat(view().orElseThrow().lastRun()).isEmpty();
  }

  @Test
  void aBlockedRunIsInterruptedAtItsTimeLimitAndRetried() {
    AtomicInteger runs = new AtomicInteger();
    replica.lead(
        "report",
        DAILY.maxRuntime(Duration.ofSeconds(1)),
        _ -> new CountDownLatch(runs.incrementAndGet() == 1 ? 1 : 0).await());

    Await.until(() -> status().lastSuccess().isPresent() && !status().isFailed());

    assertThat(status().lastFailure().map(PeriodicRun::result))
        .contains(PeriodicRun.Result.TIMED_OUT);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aRunThatReturnsAtItsStopSignalIsRepeated(boolean hasLimit, boolean usesCurrent)
      throws Exception {
    LeadOptions options = hasLimit ? DAILY.maxRuntime(Duration.ofHours(1)) : DAILY;
    CompletableFuture<Leadership> started = new CompletableFuture<>();
    Candidacy first =
        replica.lead(
            "report",
            options,
            given -> {
              started.complete(given);
              (usesCurrent ? CurrentLeadership.find().orElseThrow() : given).stopSignal().await();
            });
    var _ = Await.answer(started);

    first.close();

    assertThat(view().orElseThrow().lastRun()).isEmpty();
    assertThat(status().lastFailure().map(PeriodicRun::result))
        .contains(PeriodicRun.Result.CUT_SHORT);
    replicas.add("b").lead("report", options.candidate("b"), _ -> {});
    Await.until(() -> status().lastSuccess().filter(it -> it.host().equals("b")).isPresent());
  }

  @Test
  void aRunThatFinishesWithoutSeeingItsStopSignalIsCompleted() throws Exception {
    CompletableFuture<Leadership> started = new CompletableFuture<>();
    Candidacy candidacy =
        replica.lead(
            "report",
            DAILY,
            given -> {
              assertThat(given.stopSignal().isSet()).isFalse();
              started.complete(given);
              ForwardingLeadership.unwrap(given).stopSignal().await();
            });
    var _ = Await.answer(started);

    candidacy.close();

    assertThat(view().orElseThrow().lastRun()).isPresent();
    assertThat(status().lastFailure()).isEmpty();
  }

  @Test
  void aHangingJobIsOverdueOnEveryReplicaUntilItSucceeds() {
    CountDownLatch hang = new CountDownLatch(1);
    LeadOptions options = DAILY.overdueAfter(Duration.ofMillis(500));
    replica.lead("report", options, _ -> hang.await());
    Await.until(() -> view().flatMap(ElectionView::holder).isPresent());
    Incumbent standby = replicas.add("b");
    standby.lead("report", options.candidate("b"), _ -> hang.await());

    for (Incumbent each : List.of(replica, standby)) {
      Await.until(() -> each.coordinator().health().problem() == CoordinatorHealth.Problem.OVERDUE);
      assertThat(each.coordinator().health().why()).startsWith("job 'report' is overdue");
    }
    assertThat(logged)
        .filteredOn(it -> it.startsWith("WARNING job 'report' is overdue"))
        .hasSize(2);

    hang.countDown();
    Await.until(() -> replica.coordinator().health().why().isEmpty());
    Await.until(() -> standby.coordinator().health().why().isEmpty());
  }

  @Test
  void periodicOptionsNeedAPeriod() {
    assertThatThrownBy(() -> LeadOptions.defaults().maxAttempts(3)).hasMessageContaining("every(");
    assertThatThrownBy(() -> DAILY.maxAttempts(0)).isInstanceOf(IllegalArgumentException.class);
  }

  private boolean hasLogged(String start) {
    return logged.stream().anyMatch(it -> it.startsWith(start));
  }

  private Optional<ElectionView> view() {
    return replica
        .coordinator()
        .elections()
        .find(new ElectionName("report"), Freshness.LINEARIZABLE)
        .join()
        .value()
        .map(it -> it.view());
  }

  private JobStatus status() {
    return view().map(JobRecord::statusOf).orElse(JobStatus.NONE);
  }

  /** A stop signal whose waits advance a virtual clock, and which is set at {@code end}. */
  private static final class VirtualWaits implements StopSignal, PeriodicWork.JobHost {
    private final Instant end;
    private Instant now;

    VirtualWaits(Instant start, Instant end) {
      this.now = start;
      this.end = end;
    }

    Leadership of(Leadership real) {
      return (Leadership)
          Proxy.newProxyInstance(
              Leadership.class.getClassLoader(),
              new Class<?>[] {Leadership.class},
              (_, method, arguments) ->
                  method.getName().equals("stopSignal") ? this : method.invoke(real, arguments));
    }

    @Override
    public Optional<Cause> cause() {
      return Optional.of(Cause.CLOSING).filter(_ -> now.isAfter(end));
    }

    @Override
    public void await() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean await(Duration atMost) {
      now = now.plus(atMost);
      return cause().isPresent();
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return new CompletableFuture<>();
    }

    @Override
    public boolean publish(Bytes metadata) {
      return true;
    }

    @Override
    public void rejoin() {}

    @Override
    public int priority() {
      return 0;
    }
  }
}
