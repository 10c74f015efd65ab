package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.test.TestingZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ensemble's own leader stops while clients write. */
@Tag("zookeeper")
final class EnsembleFailoverTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final ElectionName COUNTED = new ElectionName("counted");
  private static final ClientConfig PATIENT =
      new ClientConfig(
          LeaseTimings.ofTtl(Duration.ofSeconds(50)), "test", Optional.of(Duration.ofSeconds(40)));
  private static final int WRITERS = 3;
  private static final int WRITES = 50;

  private final AtomicBoolean ended = new AtomicBoolean();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();

  @Test
  void l3_aFailoverOfTheEnsembleCostsNoLeadershipAndNoWrite() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (ZooKeeperEnsemble ensemble = ZooKeeperEnsemble.begin()) {
      TestingZooKeeperServer first = ensemble.leader();
      Coordinator one = Coordinators.connect(ensemble.url(), PATIENT);
      try (Coordinator two = Coordinators.connect(ensemble.url(), PATIENT);
          ZooKeeperLeaseStore store = open(ensemble)) {
        Leadership leadership = lead(one, "a").get(60, TimeUnit.SECONDS);
        CompletableFuture<Leadership> next = lead(two, "b");
        List<Future<?>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          writers.add(threads.submit(() -> write(ensemble)));
        }
        awaitWrites(WRITES);
        first.stop();
        awaitWrites(done.get() + WRITES);
        assertThat(ensemble.leader()).isNotSameAs(first);
        ended.set(true);
        for (Future<?> writer : writers) {
          writer.get(60, TimeUnit.SECONDS);
        }
        // An idle client of the stopped server may still be on its way to another one.
        assertThat(Waiting.awaitSome("the record is read", () -> store.read(COUNTED)).version())
            .isBetween(done.get(), done.get() + unknown.get());
        assertThat(leadership.remaining()).isPositive();
        assertThat(next).isNotDone();
        one.close();
        assertThat(next.get(120, TimeUnit.SECONDS).token().value()).isEqualTo(2);
      } finally {
        one.close();
      }
    } finally {
      ended.set(true);
      threads.shutdownNow();
    }
  }

  private static ZooKeeperLeaseStore open(ZooKeeperEnsemble ensemble) {
    return ZooKeeperServer.open(ensemble.url(), Duration.ofSeconds(80));
  }

  /** Raises the record's version by one, again and again. */
  private void write(ZooKeeperEnsemble ensemble) {
    try (ZooKeeperLeaseStore store = open(ensemble)) {
      while (!ended.get()) {
        try {
          long version = store.read(COUNTED).map(StoredRecord::version).orElse(0L);
          StoredRecord next = new StoredRecord(version + 1, 0, "", Bytes.utf8("x"));
          if (store.compareAndSet(COUNTED, version, next)) {
            done.incrementAndGet();
          }
        } catch (OutcomeUnknownException _) {
          unknown.incrementAndGet();
        } catch (IncumbentException _) {
          // Surely nothing was written.
        }
      }
    }
  }

  private void awaitWrites(long many) throws Exception {
    for (int i = 0; i < 1_200 && done.get() < many; i++) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(done.get()).isGreaterThanOrEqualTo(many);
  }

  private static CompletableFuture<Leadership> lead(Coordinator coordinator, String candidate) {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    Candidacy _ =
        coordinator.campaign(
            CampaignConfig.of(ORDERS, new CandidateName(candidate)).build(),
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
    return led;
  }
}
