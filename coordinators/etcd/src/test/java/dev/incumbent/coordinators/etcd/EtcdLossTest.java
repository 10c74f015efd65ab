package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keys that somebody deletes or overwrites, and an etcd without space. */
@Tag("etcd")
@Timeout(240)
final class EtcdLossTest {
  private static final ElectionName ORDERS = Leading.ORDERS;

  private static EtcdServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = EtcdServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  private static String prefix(String place) {
    return place.substring(place.lastIndexOf('/'));
  }

  @Test
  void s1_theHolderRecreatesADeletedPrefixAndNoTokenIsReused() throws Exception {
    String place = EtcdStores.newPlace(server);
    Coordinator one = connect(place);
    try (Coordinator two = connect(place)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> next = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      String id = id(place);
      server.ctl("del", "--prefix", prefix(place) + "/");
      for (int i = 0; i < 1_200 && id(place).isEmpty(); i++) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      assertThat(id(place)).isEqualTo(id);
      assertThat(first.stopSignal().cause()).as("the holder goes on").isEmpty();
      one.close();
      assertThat(Leading.within(next).token().value()).isGreaterThan(first.token().value());
    } finally {
      one.close();
    }
  }

  private static String id(String place) throws Exception {
    return server
        .ctl("get", "--print-value-only", prefix(place) + "/cluster")
        .replaceFirst(" .*", "");
  }

  private static Coordinator connect(String place) {
    return Coordinators.connect(
        place,
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(10)),
            "test",
            Optional.of(Duration.ofSeconds(9))));
  }

  @Test
  void rejectsAStoreWhoseClusterIdHasChanged() throws Exception {
    String place = EtcdStores.newPlace(server);
    try (EtcdLeaseStore store = EtcdStores.open(place)) {
      assertThat(store.compareAndSet(ORDERS, 0, EtcdStores.record(1, "x"))).isTrue();
      server.ctl("put", prefix(place) + "/cluster", "another ");
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("has cluster id another");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, EtcdStores.record(2, "x")))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("has cluster id another");
    }
  }

  @Test
  void aChangedClusterIdEndsTheLeadershipBeforeItsDeadline() throws Exception {
    String place = EtcdStores.newPlace(server);
    try (Coordinator one = connect(place)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      server.ctl("put", prefix(place) + "/cluster", "another ");
      assertThat(first.stopSignal().await(Duration.ofSeconds(60))).isTrue();
      assertThat(first.stopSignal().cause()).contains(StopSignal.Cause.LOST);
    }
  }

  @Test
  void namesAKeyThatAnotherProgramWrote() throws Exception {
    String place = EtcdStores.newPlace(server);
    try (EtcdLeaseStore store = EtcdStores.open(place)) {
      server.ctl("put", prefix(place) + "/election:orders", "mine");
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(
              prefix(place) + "/election:orders does not contain an election record");
    }
  }

  /** Where nobody compacts, every write takes space for good. */
  @Test
  void givesTheRemedyWhenEtcdIsFull() throws Exception {
    StoredRecord large =
        new StoredRecord(1, 1, "", Bytes.copyOf(new byte[StoreCapabilities.DEFAULT_BODY_BYTES]));
    EtcdServer full =
        EtcdServer.begin(
            new EtcdServer.Setup("http", List.of("--quota-backend-bytes=4194304"), List.of()));
    try (EtcdLeaseStore store = EtcdStores.open(full.url())) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 20; i++) {
                  store.compareAndSet(new ElectionName("e" + i), 0, large);
                }
              })
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("was not changed")
          .hasMessageContaining("compact and defragment etcd");
      assertThat(store.read(new ElectionName("e0"))).isPresent();
    } finally {
      full.stop();
    }
  }

  /** etcd says of a write, too, that there is no space for which it has just found some. */
  @Test
  void callsNoWriteRefusedThatFilledEtcd() throws Exception {
    StoredRecord large =
        new StoredRecord(1, 1, "", Bytes.copyOf(new byte[StoreCapabilities.DEFAULT_BODY_BYTES]));
    EtcdServer full =
        EtcdServer.begin(
            new EtcdServer.Setup("http", List.of("--quota-backend-bytes=16777216"), List.of()));
    try (EtcdLeaseStore store = EtcdStores.open(full.url())) {
      String _ = store.clusterId();
      Map<ElectionName, CompletableFuture<Boolean>> writes = new TreeMap<>();
      for (int i = 0; i < 60; i++) {
        ElectionName name = new ElectionName("e" + i);
        writes.put(
            name, store.compareAndSetLater(name, 0, large, Optional.empty()).toCompletableFuture());
      }
      for (Map.Entry<ElectionName, CompletableFuture<Boolean>> write : writes.entrySet()) {
        Throwable failure = write.getValue().handle((_, e) -> e).join();
        if (failure != null && failure.getCause() instanceof UnavailableException) {
          assertThat(store.read(write.getKey())).as(write.getKey() + " " + failure).isEmpty();
        }
      }
    } finally {
      full.stop();
    }
  }
}
