package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** That changes are told, whatever became of the watch. */
@Tag("etcd")
@Timeout(240)
final class EtcdWatchTest {
  private static final ClientConfig PATIENT =
      new ClientConfig(
          LeaseTimings.ofTtl(Duration.ofSeconds(40)), "test", Optional.of(Duration.ofSeconds(20)));
  private static final ElectionName OTHER = new ElectionName("other");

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

  private static Coordinator hourly(String uri) {
    return StoreCoordinators.connect(EtcdStores.polledHourly(uri), PATIENT, "hourly", false);
  }

  @Test
  void l4_aReleaseAndAHandOverWaitForNoPoll() throws Exception {
    String place = EtcdStores.newPlace(server);
    try (Coordinator one = hourly(place);
        Coordinator two = hourly(place)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> second = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      assertThat(
              one.elections()
                  .requestHandover(Leading.ORDERS, new CandidateName("b"))
                  .get(30, TimeUnit.SECONDS))
          .isEqualTo(first.token());
      assertThat(Leading.within(second).token().value()).isEqualTo(2);
    }
  }

  /** The watch is cut off, and what it missed is compacted before it is back. */
  @Test
  void reportsChangesThatWereCompactedWhileItWasDisconnected() throws Exception {
    String place = EtcdStores.newPlace(server);
    List<ElectionName> told = new CopyOnWriteArrayList<>();
    try (TcpProxy proxy = new TcpProxy(server.port());
        EtcdLeaseStore direct = EtcdStores.open(place);
        EtcdLeaseStore store =
            EtcdStores.open(place.replace(":" + server.port(), ":" + proxy.port()))) {
      store.onChange(told::add);
      awaitTold(told, OTHER, direct);
      proxy.cut();
      assertThat(direct.compareAndSet(Leading.ORDERS, 0, EtcdStores.record(1, "x"))).isTrue();
      long version = direct.read(OTHER).orElseThrow().version();
      for (int i = 0; i < 10; i++) {
        assertThat(
                direct.compareAndSet(OTHER, version + i, EtcdStores.record(version + i + 1, "x")))
            .isTrue();
      }
      String status = server.ctl("endpoint", "status", "--write-out=json");
      server.ctl("compact", status.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
      assertThat(told).doesNotContain(Leading.ORDERS);
      proxy.mend();
      for (int i = 0; i < 1_200 && !told.contains(Leading.ORDERS); i++) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      assertThat(told).contains(Leading.ORDERS);
      told.clear();
      awaitTold(told, OTHER, direct);
    }
  }

  /** Changes it until that is told. */
  private static void awaitTold(List<ElectionName> told, ElectionName name, EtcdLeaseStore writer)
      throws Exception {
    for (int i = 0; i < 1_200 && !told.contains(name); i++) {
      long version = writer.read(name).map(it -> it.version()).orElse(0L);
      assertThat(writer.compareAndSet(name, version, EtcdStores.record(version + 1, "x"))).isTrue();
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(told).contains(name);
  }
}
