package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Observation;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("client")
class IncumbentMetricsTest {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final CandidateName CANDIDATE = new CandidateName("a");
  private static final SessionId SESSION = new SessionId(1, 1);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void showsALeadershipFromStartToEnd() throws Exception {
    try (Incumbent incumbent = Incumbent.connect("jdbc:h2:mem:metrics;DB_CLOSE_DELAY=-1");
        IncumbentMetrics metrics = new IncumbentMetrics(incumbent)) {
      metrics.bindTo(registry);
      Candidacy candidacy =
          incumbent.lead(
              "job",
              LeadOptions.defaults().candidate("a"),
              leadership -> leadership.stopSignal().await());
      assertThat(gauge(IncumbentMetrics.LEADING)).isBetween(0.0, 1.0);

      Await.until(() -> gauge(IncumbentMetrics.LEADING) == 1);
      assertThat(gauge(IncumbentMetrics.LEASE_LEFT)).isBetween(0.001, 5.0);
      assertThat(registry.get(IncumbentMetrics.GRANTS).counter().count()).isEqualTo(1);
      Await.until(() -> registry.get(IncumbentMetrics.ELECTION_TIME).timer().count() == 1);

      candidacy.close();

      Await.until(
          () -> registry.find(IncumbentMetrics.ENDS).tag("reason", "resigned").counter() != null);
      assertThat(gauge(IncumbentMetrics.LEADING)).isZero();
      assertThat(gauge(IncumbentMetrics.LEASE_LEFT)).isZero();
    }
  }

  @Test
  void registersTheGaugeOfAProblemOnceBecauseMicrometerWarnsOfARepetition() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(MeterRegistry.class.getName());
    log.setFilter(line -> warnings.add(line.getMessage()));
    try (Incumbent incumbent = Incumbent.connect("jdbc:h2:mem:problems;DB_CLOSE_DELAY=-1");
        IncumbentMetrics metrics = new IncumbentMetrics(incumbent)) {
      metrics.bindTo(registry);
      WorkProblem slow = new WorkProblem(WorkProblem.Kind.SLOW, "outbox", "A call waits.");
      Observation reported =
          CoordinatorWiring.of(incumbent.coordinator()).reportProblems(() -> List.of(slow));
      Gauge count = registry.get(IncumbentMetrics.PROBLEMS).tag("problem", "slow").gauge();

      assertThat(List.of(count.value(), count.value())).containsOnly(1.0);

      Gauge named = registry.get(IncumbentMetrics.WORK_PROBLEM).tag("name", "outbox").gauge();
      assertThat(named.value()).isEqualTo(1);
      reported.close();
      assertThat(named.value()).isZero();
      assertThat(warnings).noneMatch(it -> it.contains(IncumbentMetrics.WORK_PROBLEM));
    } finally {
      log.setFilter(null);
    }
  }

  private double gauge(String name) {
    return registry.get(name).tags("election", "job", "candidate", "a").gauge().value();
  }

  @Test
  void onlyRefusedWritesAreCountedAsSuch() {
    RefusedWrites refused = new RefusedWrites();
    refused.bindTo(registry);

    refused.add("writes.stale.refused", 2);
    refused.add("claims.made", 1);

    assertThat(registry.get(RefusedWrites.NAME).functionCounter().count()).isEqualTo(2);
  }

  @Test
  void measuresAnElectionFromThePreviousEndOrTheCampaignToTheGrant() {
    ElectionView view =
        new ElectionView(election(), Optional.of(holder(3, 900)), List.of(), history());

    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 3), 100)).hasValue(200);
    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 3), 850)).hasValue(50);
    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 2), 100)).hasValue(100);
    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 1), 50)).hasValue(150);
    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 4), 100)).isEmpty();
    assertThat(IncumbentMetrics.vacantMillis(view, new GrantId(0, 1), 0)).isEmpty();
  }

  private static ElectionName election() {
    return new ElectionName("job");
  }

  private static List<ElectionView.Past> history() {
    return List.of(past(2, 500, 700), past(1, 200, 400));
  }

  private static ElectionView.Past past(long number, long grantedAt, long endedAt) {
    return new ElectionView.Past(
        CANDIDATE,
        SESSION,
        new FencingToken(number),
        new GrantId(0, number),
        EndReason.RESIGNED,
        grantedAt,
        endedAt,
        "");
  }

  private static ElectionView.Holder holder(long number, long grantedAt) {
    return new ElectionView.Holder(
        SESSION,
        CANDIDATE,
        "",
        Bytes.EMPTY,
        new FencingToken(number),
        new GrantId(0, number),
        Revocation.AFTER_LEASE,
        true,
        Optional.empty(),
        grantedAt,
        5_000);
  }
}
