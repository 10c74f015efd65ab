package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** One leadership whose writers each count up a key, and notice a lost or a repeated write. */
final class WriteLoad implements AutoCloseable {

  private final Coordinator coordinator;
  private final Leadership leadership;
  private final AtomicLong writes = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Long>> writers = new ArrayList<>();
  private volatile boolean stopping;

  WriteLoad(String address, int count) throws Exception {
    coordinator =
        Coordinators.connect(
            "incumbent://" + address,
            new ClientConfig(
                LeaseTimings.ofTtl(Duration.ofSeconds(20)),
                "load",
                Optional.of(ChangingCluster.BOUND)));
    CompletableFuture<Leadership> granted = new CompletableFuture<>();
    var _ =
        coordinator.campaign(
            CampaignConfig.of(new ElectionName("load"), new CandidateName("writer")).build(),
            it -> {
              granted.complete(it);
              it.stopSignal().await();
            });
    leadership = Await.answer(granted);
    for (int i = 0; i < count; i++) {
      String key = "key" + i;
      writers.add(threads.submit(() -> write(key)));
    }
  }

  Coordinator coordinator() {
    return coordinator;
  }

  /** Each write requires the version of the last acknowledged one. */
  private long write(String key) throws Exception {
    OptionalLong version = OptionalLong.empty();
    while (!stopping) {
      try {
        version =
            OptionalLong.of(
                coordinator
                    .store()
                    .put(FencedStore.Writer.of(leadership), key, Bytes.utf8("v"), version)
                    .get());
        writes.incrementAndGet();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnavailableException)) {
          throw e;
        }
        Thread.sleep(5);
      }
    }
    return version.orElseThrow();
  }

  void awaitProgress() {
    long before = writes.get();
    Await.until("writes continue", () -> writes.get() > before + writers.size());
  }

  void assertNothingLost() throws Exception {
    awaitProgress();
    stopping = true;
    for (int i = 0; i < writers.size(); i++) {
      long acknowledged = writers.get(i).get();
      assertThat(
              coordinator
                  .store()
                  .get("key" + i, Freshness.LINEARIZABLE)
                  .get()
                  .value()
                  .orElseThrow()
                  .version())
          .isEqualTo(acknowledged);
    }
    assertThat(leadership.stopSignal().cause()).isEmpty();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    coordinator.close();
  }
}
