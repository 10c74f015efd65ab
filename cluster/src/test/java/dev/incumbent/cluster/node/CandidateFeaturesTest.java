package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Read;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What candidates and applications have of real nodes. */
@Tag("cluster")
@Timeout(180)
class CandidateFeaturesTest {
  private static final ElectionName ELECTION = new ElectionName("nightly");
  private static final CandidateName LOW = new CandidateName("low");
  private static final CandidateName HIGH = new CandidateName("high");

  @TempDir Path directory;

  private static CampaignConfig preferredAt(String address) {
    return CampaignConfig.of(ELECTION, HIGH)
        .priority(5)
        .preferred(Duration.ZERO, Duration.ofSeconds(1))
        .metadata(Bytes.utf8(address))
        .build();
  }

  @Test
  void aPreferredCandidateTakesOverInGoodOrderAndObserversSeeItsAddress() throws Exception {
    ConcurrentLinkedQueue<String> seen = new ConcurrentLinkedQueue<>();
    try (TestCluster cluster = TestCluster.steady(directory, 1)) {
      cluster.startAll(true);
      try (Coordinator coordinator = connect(cluster)) {
        coordinator.elections().observe(List.of(ELECTION), new Notes(seen));
        lead(coordinator, LOW);
        CompletableFuture<Leadership> leads = new CompletableFuture<>();
        Candidacy high = coordinator.campaign(preferredAt("10.0.0.7"), untilStopped(leads));

        leads.get(60, TimeUnit.SECONDS);

        ElectionView view = view(coordinator);
        assertThat(view.history().getFirst().candidate()).isEqualTo(LOW);
        assertThat(view.history().getFirst().reason()).isEqualTo(EndReason.HANDED_OVER);
        assertThat(view.holder().orElseThrow().metadata()).isEqualTo(Bytes.utf8("10.0.0.7"));
        high.updateMetadata(Bytes.utf8("10.0.0.8")).toCompletableFuture().get(30, TimeUnit.SECONDS);
        assertThat(view(coordinator).holder().orElseThrow().metadata())
            .isEqualTo(Bytes.utf8("10.0.0.8"));
        Await.until("it is observed", () -> seen.contains("UPDATED high 10.0.0.8"));
        assertThat(seen).contains("JOINED high 10.0.0.7", "GRANTED high 10.0.0.7");
      }
    }
  }

  @Test
  void handsOnAtTheEndOfItsTenureToTheNextThatWaits() throws Exception {
    try (TestCluster cluster = TestCluster.steady(directory, 1)) {
      cluster.startAll(true);
      try (Coordinator coordinator = connect(cluster)) {
        CompletableFuture<Leadership> first = new CompletableFuture<>();
        coordinator.campaign(
            CampaignConfig.of(ELECTION, LOW).maxTenure(Duration.ofSeconds(1)).build(),
            untilStopped(first));
        first.get(60, TimeUnit.SECONDS);

        lead(coordinator, HIGH);

        assertThat(view(coordinator).history().getFirst().reason()).isEqualTo(EndReason.RESIGNED);
      }
    }
  }

  /** What fails then keeps nobody from standing. */
  @Test
  void aWaitingCandidateRunsPreflightChecksOfItsClaims() throws Exception {
    CompletableFuture<String> rehearsed = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.steady(directory, 1)) {
      cluster.startAll(true);
      try (Coordinator coordinator = connect(cluster)) {
        lead(coordinator, LOW);
        CompletableFuture<Leadership> leads = new CompletableFuture<>();
        coordinator.campaign(
            CampaignConfig.of(ELECTION, HIGH).fencedBy(new Rehearsing(rehearsed)).build(),
            untilStopped(leads));

        assertThat(rehearsed.get(60, TimeUnit.SECONDS)).isEqualTo("incumbent-warm-up");

        assertThat(leads).isNotDone();
        coordinator.elections().requestHandover(ELECTION, HIGH).join();
        leads.get(60, TimeUnit.SECONDS);
      }
    }
  }

  private static CampaignConfig fencing(FencingAction action) {
    return CampaignConfig.of(ELECTION, HIGH)
        .fencedBy(new NamedFence("f"))
        .fencePredecessors(FencingStep.must(action, Duration.ofSeconds(30)))
        .build();
  }

  @Test
  void s4_aNewLeaderFencesTheOneWhoseConnectionsWereSeenClosed() throws Exception {
    try (TestCluster cluster = TestCluster.steady(directory, 1)) {
      cluster.startAll(true);
      TestSession old = new TestSession(1, cluster.addresses()).open();
      SessionEvent.Granted grant = old.lead("nightly", Revocation.ON_SUSPICION);
      try (Coordinator coordinator = connect(cluster)) {
        CompletableFuture<FencingTarget> fenced = new CompletableFuture<>();
        CompletableFuture<Leadership> leads = new CompletableFuture<>();
        coordinator.campaign(
            fencing(new Noting(fenced)),
            held -> {
              assertThat(fenced).as("fenced before it leads").isDone();
              untilStopped(leads).lead(held);
            });
        old.close();

        Leadership held = leads.get(60, TimeUnit.SECONDS);

        FencingTarget target = fenced.join();
        assertThat(target.predecessor().grant()).isEqualTo(grant.grant());
        assertThat(target.predecessor().token()).isEqualTo(grant.token());
        assertThat(target.successor()).isEqualTo(held.token());
      }
    }
  }

  private static void awaitHealth(Coordinator coordinator, CoordinatorHealth.State state) {
    Await.until("it is " + state, () -> coordinator.health().state() == state);
  }

  private static void assertServesOnlyStaleReads(FencedStore store, FencedStore.Writer writer) {
    assertRefused(store.put(writer, "k", Bytes.utf8("w"), OptionalLong.empty()));
    assertRefused(store.get("k", Freshness.LINEARIZABLE));
    Read<Optional<FencedStore.Stored>> stale = store.get("k", Freshness.STALE).join();
    assertThat(stale.value().orElseThrow().value()).isEqualTo(Bytes.utf8("v"));
    assertThat(stale.linearizable()).isFalse();
  }

  @Test
  void s10_goesOnInADegradedModeWithoutAQuorum() throws Exception {
    ConcurrentLinkedQueue<CoordinatorHealth.State> states = new ConcurrentLinkedQueue<>();
    try (TestCluster cluster = TestCluster.steady(directory, 3)) {
      cluster.startAll(true);
      try (Coordinator coordinator = connect(cluster)) {
        Leadership held = lead(coordinator, LOW);
        FencedStore.Writer writer = FencedStore.Writer.of(held);
        coordinator.store().put(writer, "k", Bytes.utf8("v"), OptionalLong.empty()).join();
        coordinator.observeHealth(health -> states.add(health.state()));
        awaitAppliedEverywhere(coordinator);
        cluster.stop(0);
        cluster.stop(1);

        awaitHealth(coordinator, CoordinatorHealth.State.DEGRADED);

        assertThat(coordinator.health().why()).isNotEmpty();
        assertServesOnlyStaleReads(coordinator.store(), writer);
        Await.until("it was told", () -> states.contains(CoordinatorHealth.State.DEGRADED));
        cluster.start(0, false);
        awaitHealth(coordinator, CoordinatorHealth.State.AVAILABLE);
        assertThat(coordinator.store().get("k", Freshness.LINEARIZABLE).join().value()).isPresent();
      }
    }
  }

  /** Waits for a fixed index, because a follower learns of each commit only with the next entry. */
  private static void awaitAppliedEverywhere(Coordinator coordinator) {
    long committed = views(coordinator).mapToLong(NodeView::lastCommitted).max().orElseThrow();
    Await.until(
        "every node has applied entry " + committed,
        () -> views(coordinator).filter(it -> it.lastApplied() >= committed).count() == 3);
  }

  private static Stream<NodeView> views(Coordinator coordinator) {
    return coordinator.nodes().stream().flatMap(report -> report.view().stream());
  }

  private static void assertRefused(CompletableFuture<?> call) {
    assertThatThrownBy(call::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            IncumbentException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NO_QUORUM));
  }

  private static Coordinator connect(TestCluster cluster) {
    return Coordinators.connect(
        "incumbent://" + String.join(",", cluster.addresses()),
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(30)),
            "test",
            Optional.of(Duration.ofSeconds(30))));
  }

  private static Leadership lead(Coordinator coordinator, CandidateName candidate)
      throws Exception {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    coordinator.campaign(CampaignConfig.of(ELECTION, candidate).build(), untilStopped(leads));
    return leads.get(60, TimeUnit.SECONDS);
  }

  private static LeaderTask untilStopped(CompletableFuture<Leadership> leads) {
    return held -> {
      leads.complete(held);
      held.stopSignal().await();
    };
  }

  private static ElectionView view(Coordinator coordinator) {
    return coordinator
        .elections()
        .find(ELECTION, Freshness.LINEARIZABLE)
        .join()
        .value()
        .orElseThrow()
        .view();
  }

  private record Noting(CompletableFuture<FencingTarget> fenced) implements FencingAction {
    @Override
    public String name() {
      return "noting";
    }

    @Override
    public void fence(FencingTarget target) {
      fenced.complete(target);
    }
  }

  private record NamedFence(String name) implements Fence {
    @Override
    public void claim(Claim claim) {}
  }

  private record Rehearsing(CompletableFuture<String> thread) implements Fence {
    @Override
    public String name() {
      return "f";
    }

    @Override
    public void claim(Claim claim) {}

    @Override
    public void rehearse() {
      thread.complete(Thread.currentThread().getName());
      throw new IllegalStateException("a rehearsal that fails, as this test wants it");
    }
  }

  private record Notes(ConcurrentLinkedQueue<String> seen) implements ElectionObserver {
    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {}

    @Override
    public void event(ElectionEvent event) {
      seen.add(event.kind() + " " + event.candidate() + " " + event.metadata().toUtf8());
    }
  }
}
