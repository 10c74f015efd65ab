package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.RejectedException;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A candidate campaigns with its last accepted metadata. */
@Timeout(60)
final class MetadataTest {
  private static final ElectionName ELECTION = new ElectionName("tickets");

  private final Replicas replicas = new Replicas();
  private final Incumbent replica = replicas.add("a", Duration.ofMinutes(1));
  private final BlockingQueue<Leadership> led = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void observersNeverSeeReplacedMetadataAfterTheWorkHasFailed() throws Exception {
    Semaphore failures = new Semaphore(0);
    Candidacy candidacy =
        replica.lead(
            ELECTION.value(),
            LeadOptions.defaults().campaign(it -> it.metadata(Bytes.utf8("old"))),
            leadership -> {
              led.add(leadership);
              while (!leadership.stopSignal().await(Duration.ofMillis(5))) {
                if (failures.tryAcquire()) {
                  throw new IllegalStateException("planted");
                }
              }
            });
    led.take();
    updateAndBeRejected(candidacy);
    List<ElectionEvent> events = observe();

    failures.release();

    Await.until(() -> events.stream().anyMatch(it -> it.kind() == ElectionEvent.Kind.PROMOTED));
    assertThat(events).extracting(it -> it.metadata().toUtf8()).doesNotContain("old");
    assertThat(leaderMetadata()).isEqualTo("new");
  }

  @Test
  void aRejectedUpdateDoesNotKeepACandidateFromRejoiningAfterALoss() throws Exception {
    Candidacy candidacy =
        replica
            .coordinator()
            .campaign(
                CampaignConfig.of(ELECTION, new CandidateName("a")).build(),
                leadership -> {
                  led.add(leadership);
                  leadership.stopSignal().await();
                });
    Leadership first = led.take();
    updateAndBeRejected(candidacy);

    first.giveUp("planted");

    led.take();
    assertThat(leaderMetadata()).isEqualTo("new");
  }

  private static void updateAndBeRejected(Candidacy candidacy) throws Exception {
    Await.answer(candidacy.updateMetadata(Bytes.utf8("new")));
    Bytes oversized = Bytes.utf8("x".repeat(CampaignConfig.MAX_METADATA_BYTES + 1));
    assertThatThrownBy(candidacy.updateMetadata(oversized).toCompletableFuture()::join)
        .hasCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("0 to 4096");
  }

  private String leaderMetadata() throws Exception {
    var read =
        Await.answer(replica.coordinator().elections().find(ELECTION, Freshness.LINEARIZABLE));
    return read.value().orElseThrow().view().holder().orElseThrow().metadata().toUtf8();
  }

  private List<ElectionEvent> observe() throws InterruptedException {
    List<ElectionEvent> events = new CopyOnWriteArrayList<>();
    CountDownLatch observing = new CountDownLatch(1);
    ElectionObserver observer =
        new ElectionObserver() {
          @Override
          public void resync(ElectionEvent.Position at, List<ElectionView> views) {
            observing.countDown();
          }

          @Override
          public void event(ElectionEvent event) {
            events.add(event);
          }
        };
    var _ = replica.coordinator().elections().observe(List.of(ELECTION), observer);
    Await.until(observing);
    return events;
  }
}
