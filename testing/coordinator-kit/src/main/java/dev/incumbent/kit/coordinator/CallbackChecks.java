package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** C-2, C-3 and C-4: which threads run user code, and its isolation from other candidacies. */
abstract class CallbackChecks extends EndChecks {
  private static final Duration SHORT_DRAIN = Duration.ofMillis(200);

  @Test
  public final void c2_stopSignalReachesWhatReturnedWorkLeftRunning() throws Exception {
    assertSignalledAfter(Contender.NONE);
  }

  @Test
  public final void c2_stopSignalReachesWhatFailedWorkLeftRunning() throws Exception {
    assertSignalledAfter(_ -> {
      throw new IllegalStateException("the work failed");
    });
  }

  /** Never reads the signal, because that may set it. */
  private void assertSignalledAfter(Contender.Work end) throws Exception {
    assumeTrue(
        underTest().isEveryEndSignalled(), "skipped for a backend without signalsEveryEnd()");
    CompletableFuture<StopSignal.Cause> stopped = new CompletableFuture<>();
    Contender.Work work =
        leadership -> {
          var _ = leadership.stopSignal().asStage().thenAccept(stopped::complete);
          end.run(leadership);
        };

    campaign(client("one"), contender("ending", work));

    assertThat(await("the stop signal's stage", stopped)).isEqualTo(StopSignal.Cause.LOST);
  }

  /** Another thread can call the API while the work waits for that thread. */
  @Test
  public final void c2_noLockIsHeldWhileTheWorkRuns() throws Exception {
    Coordinator client = client("one");
    CompletableFuture<Void> probed = new CompletableFuture<>();
    campaign(client, contender("probing", l -> probe(client, l, probed)));
    await("the probe", probed);
  }

  /** Another thread can call the API during the {@code ended} callback. */
  @Test
  public final void c2_noLockIsHeldWhileTheEndIsTold() throws Exception {
    Coordinator client = client("one");
    CompletableFuture<Void> probed = new CompletableFuture<>();
    LeaderTask task =
        new LeaderTask() {
          @Override
          public void lead(Leadership leadership) {}

          @Override
          public void ended(Leadership leadership, EndReason reason) {
            probe(client, leadership, probed);
          }
        };
    campaign(client, configOf("a"), task);
    await("the probe", probed);
  }

  @Test
  public final void c2_noLockIsHeldWhileAFenceIsClaimed() throws Exception {
    Coordinator client = client("one");
    CompletableFuture<Void> probed = new CompletableFuture<>();
    RecordingFence fence =
        new RecordingFence(
            "fence", journal, _ -> probeFromAnotherThread(probed, () -> useApi(client)));
    campaign(client, contender("fenced"), config -> config.fencedBy(fence));
    await("the probe", probed);
  }

  /** Another thread can call the API during an observer's callback. */
  @Test
  public final void c2_noLockIsHeldWhileAnObserverIsTold() throws Exception {
    Coordinator client = client("one");
    CompletableFuture<Void> probed = new CompletableFuture<>();
    CompletableFuture<ElectionEvent.Position> initialState = new CompletableFuture<>();
    ElectionObserver observer =
        new ElectionObserver() {
          @Override
          public void resync(ElectionEvent.Position at, List<ElectionView> views) {
            initialState.complete(at);
          }

          @Override
          public void event(ElectionEvent event) {
            probeFromAnotherThread(probed, () -> useApi(client));
          }
        };
    Observation observation = client.elections().observe(List.of(election()), observer);
    await("the initial state", initialState);
    lead(client("two"), contender("observed"));
    await("the probe", probed);
    await("closing the observation", runAsync(observation::close));
  }

  @Test
  public final void c2_workMayCloseItsOwnCandidacy() throws Exception {
    Coordinator client = client("one");
    CompletableFuture<Candidacy> own = new CompletableFuture<>();
    Contender contender = contender("closing itself", _ -> own.get(30, TimeUnit.SECONDS).close());
    own.complete(campaign(client, contender));
    assertThat(await("the candidacy", own.join().finished())).isPresent();
    assertThat(awaitEnd(contender, 1).reason().clean()).isTrue();
  }

  /** A blocked callback does not delay the stop signal of another leadership. */
  @Test
  public final void c2_stopSignalQueuesBehindNoCallback() throws Exception {
    WorkGate gate = gate();
    Coordinator client = client("one");
    Contender blocking = contender("blocking");
    Candidacy first = campaign(client, blocking);
    awaitLead(blocking, 1).stopSignal().asStage().thenAccept(_ -> gate.passUninterruptibly());
    Contender other = contender("other");
    Candidacy second = campaign(client, otherElection("other"), other, _ -> {});
    Leadership held = awaitLead(other, 1);
    CompletableFuture<Boolean> closing = runAsync(first::close);
    until("the callback is blocked", gate::isReached);
    CompletableFuture<Boolean> closingOther = runAsync(second::close);
    until("the other leader receives its stop signal", () -> held.stopSignal().cause().isPresent());
    await("closing the other candidacy", closingOther);
    gate.open();
    await("the call to close()", closing);
  }

  /** Blocked work does not affect the client's other candidacies. */
  @Test
  public final void c3_stuckWorkHurtsNobodyElse() throws Exception {
    WorkGate gate = gate();
    Coordinator client = client("one");
    lead(client, contender("stuck", _ -> gate.passUninterruptibly()));
    Contender other = contender("other");
    Candidacy candidacy = campaign(client, otherElection("other"), other, _ -> {});
    awaitLead(other, 1);
    await("closing the other candidacy", runAsync(candidacy::close));
    assertThat(awaitEnd(other, 1).reason().clean()).isTrue();
  }

  /** Work that throws an {@code Error} does not affect the client's other candidacies. */
  @Test
  public final void c3_throwingWorkHurtsNobodyElse() throws Exception {
    Coordinator client = client("one");
    Contender other = contender("other");
    campaign(client, otherElection("other"), other, _ -> {});
    Leadership held = awaitLead(other, 1);
    Contender throwing =
        contender(
            "throwing",
            _ -> {
              throw new AssertionError("an Error thrown by the work");
            });
    campaign(client, throwing);
    awaitEnd(throwing, 1);
    held.requireValid();
    lead(client, contender("next"));
    assertThat(held.stopSignal().cause()).isEmpty();
  }

  /** A blocked {@code ended} callback does not keep the next candidate from leading. */
  @Test
  public final void c3_stuckEndHurtsNobodyElse() throws Exception {
    WorkGate gate = gate();
    Coordinator client = client("one");
    LeaderTask task =
        new LeaderTask() {
          @Override
          public void lead(Leadership leadership) {}

          @Override
          public void ended(Leadership leadership, EndReason reason) {
            gate.passUninterruptibly();
          }
        };
    campaign(client, configOf("a"), task);
    until("the ended() callback is blocked", gate::isReached);
    lead(client, contender("next"));
  }

  @Test
  public final void c4_neverInterruptsTheWork() throws Exception {
    WorkGate gate = gate();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Contender contender =
        contender(
            "stuck",
            _ -> {
              try {
                gate.pass();
                interrupted.complete(Thread.interrupted());
              } catch (InterruptedException _) {
                interrupted.complete(true);
              }
            });
    Candidacy candidacy =
        campaign(client("one"), contender, config -> config.drainBound(SHORT_DRAIN));
    awaitLead(contender, 1);
    await("closing a candidacy whose work overruns its drain bound", runAsync(candidacy::close));
    watchFor(interrupted::isDone);
    gate.open();
    assertThat(await("the work", interrupted)).as("interrupted").isFalse();
  }

  private void probe(Coordinator client, Leadership held, CompletableFuture<Void> probed) {
    probeFromAnotherThread(
        probed,
        () -> {
          held.remaining();
          held.stopSignal().cause();
          useApi(client);
        });
  }

  private void useApi(Coordinator client) throws Exception {
    await("a read", client.elections().find(election(), Freshness.LINEARIZABLE));
    Contender other = contender("probe candidate");
    Candidacy candidacy = campaign(client, otherElection("probe"), other, _ -> {});
    candidacy.findLeadership();
    candidacy.close();
  }

  /**
   * Waits inside the callback for another thread, which is the only way to detect a lock that the
   * callback holds.
   */
  private void probeFromAnotherThread(CompletableFuture<Void> probed, Step apiCall) {
    CompletableFuture<Boolean> finished = runAsync(apiCall);
    if (becomesTrue(underTest().patience().dividedBy(2), finished::isDone)) {
      CompletableFuture<Boolean> _ = finished.whenComplete((_, t) -> complete(probed, t));
    } else {
      probed.completeExceptionally(
          new AssertionError("another thread was blocked during the callback"));
    }
  }

  private static void complete(CompletableFuture<Void> probed, @Nullable Throwable failure) {
    if (failure == null) {
      probed.complete(null);
    } else {
      probed.completeExceptionally(failure);
    }
  }
}
