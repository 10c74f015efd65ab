package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three members, one of which is lost. */
@Tag("etcd")
@Timeout(300)
final class EtcdClusterTest {
  private static final int WRITERS = 4;
  private static final Duration CALL = Duration.ofSeconds(2);

  private EtcdCluster cluster;

  @BeforeEach
  void begin() throws Exception {
    cluster = EtcdCluster.begin();
  }

  @AfterEach
  void end() throws Exception {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @Test
  void s2_aLeadershipSurvivesTheCrashOfEtcdsLeaderUnderLoad() throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (Coordinator coordinator = connect()) {
      Leadership leadership = Leading.within(Leading.lead(coordinator, "a"));
      Writes writes = new Writes();
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        writers.add(threads.submit(() -> writes.writeUntil(stop)));
      }
      writes.awaitMore(50);
      cluster.leader().stop();
      writes.awaitMore(50);
      assertThat(leadership.remaining()).isPositive();
      assertThat(leadership.stopSignal().cause()).isEmpty();
      stop.set(true);
      for (Future<?> writer : writers) {
        writer.get(60, TimeUnit.SECONDS);
      }
      writes.check();
    } finally {
      threads.shutdownNow();
    }
  }

  private Coordinator connect() {
    return Coordinators.connect(
        cluster.uri(),
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(40)),
            "test",
            Optional.of(Duration.ofSeconds(20))));
  }

  /** Writes of one record, each of which raises its version by one. */
  private final class Writes {
    private final ElectionName election = new ElectionName("load");
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();

    void writeUntil(AtomicBoolean stop) {
      try (EtcdLeaseStore store = EtcdStores.open(cluster.uri(), CALL)) {
        while (!stop.get()) {
          write(store);
        }
      }
    }

    private void write(EtcdLeaseStore store) {
      try {
        long version = store.read(election).map(StoredRecord::version).orElse(0L);
        if (store.compareAndSet(election, version, EtcdStores.record(version + 1, "x"))) {
          done.incrementAndGet();
        }
      } catch (OutcomeUnknownException _) {
        unknown.incrementAndGet();
      } catch (UnavailableException _) {
        // Surely nothing was written.
      }
    }

    void awaitMore(int many) throws InterruptedException {
      long from = done.get();
      while (done.get() < from + many) {
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }

    void check() {
      try (EtcdLeaseStore store = EtcdStores.open(cluster.uri())) {
        assertThat(store.read(election).orElseThrow().version())
            .isBetween(done.get(), done.get() + unknown.get());
      }
    }
  }

  /** It keeps its connections, and answers nothing. */
  @Test
  void switchesAwayFromAStalledMember() throws Exception {
    ElectionName election = new ElectionName("paused");
    try (EtcdLeaseStore store = EtcdStores.open(cluster.uri(), CALL)) {
      long version = 0;
      for (EtcdServer member : cluster.members()) {
        member.pause();
        try {
          version = write(store, election, version);
        } finally {
          member.resume();
        }
      }
    }
  }

  /** Tries until it is written; returns the new version. */
  private static long write(EtcdLeaseStore store, ElectionName election, long from)
      throws Exception {
    for (int i = 0; i < 600; i++) {
      try {
        long version = store.read(election).map(StoredRecord::version).orElse(0L);
        if (version > from
            || store.compareAndSet(election, version, EtcdStores.record(version + 1, "x"))) {
          return version + 1;
        }
      } catch (OutcomeUnknownException | UnavailableException _) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    throw new AssertionError("nothing is written while one of three members stands still");
  }
}
