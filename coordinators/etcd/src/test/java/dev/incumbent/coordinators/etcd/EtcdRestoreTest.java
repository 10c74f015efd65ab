package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code etcdctl snapshot restore} does, which puts etcd's own revisions back. */
@Tag("etcd")
@Timeout(240)
final class EtcdRestoreTest {
  private static final ElectionName ORDERS = Leading.ORDERS;
  private static final ElectionName OTHER = new ElectionName("other");

  private EtcdServer server;

  @BeforeEach
  void begin() throws Exception {
    server = EtcdServer.begin();
  }

  @AfterEach
  void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Test
  void s1_noObservedTokenIsGrantedAgain() throws Exception {
    Coordinator one = connect();
    Coordinator two = connect();
    try (Coordinator three = connect()) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      Path snapshot = server.save();
      CompletableFuture<Leadership> second = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      one.close();
      Leadership lost = Leading.within(second);
      assertThat(lost.token().value()).isGreaterThan(first.token().value());
      CompletableFuture<Leadership> third = Leading.lead(three, "c");
      Leading.awaitQueue(two);
      long before = revision();
      server.restore(snapshot);
      assertThat(revision()).as("etcd's own").isLessThan(before);
      two.close();
      assertThat(Leading.within(third).token().value()).isGreaterThan(lost.token().value());
      assertThat(lost.remaining()).isLessThanOrEqualTo(Duration.ZERO);
    } finally {
      one.close();
      two.close();
    }
  }

  private long revision() throws Exception {
    String status = server.ctl("endpoint", "status", "--write-out=json");
    return Long.parseLong(status.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
  }

  private Coordinator connect() {
    return Coordinators.connect(
        server.url(),
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(5)), "test", Optional.of(Duration.ofSeconds(9))));
  }

  /** Also where etcd gives the same revision to another write than before. */
  @Test
  void s1_noWriteThatWasComputedBeforeTakesEffectAfter() throws Exception {
    try (EtcdLeaseStore old = EtcdStores.open(server.url());
        EtcdLeaseStore fresh = EtcdStores.open(server.url())) {
      set(old, ORDERS, 0, 1);
      set(old, OTHER, 0, 11);
      Path snapshot = server.save();
      set(old, OTHER, 11, 12);
      Sighting seen = old.sight(ORDERS);
      server.restore(snapshot);
      assertThat(answer(() -> set(old, ORDERS, 1, 2, seen.server())))
          .as("its record is as it was, but not the history that it was read in")
          .isFalse();
      assertThat(answer(() -> fresh.compareAndSet(OTHER, 11, EtcdStores.record(13, "x")))).isTrue();
      assertThat(set(old, OTHER, 12, 14, Optional.empty())).isFalse();
      Sighting again = old.sight(ORDERS);
      assertThat(again.stored()).isEqualTo(seen.stored());
      assertThat(again.server()).isPresent().isNotEqualTo(seen.server());
      assertThat(set(old, ORDERS, 1, 2, again.server())).isTrue();
    }
  }

  /** As {@code etcdutl snapshot restore --bump-revision} does, which etcd 3.4.23 lacks. */
  @Test
  void aRestoreWithABumpedRevisionIsNoticedAndWritesContinue() throws Exception {
    try (EtcdLeaseStore store = EtcdStores.open(server.url())) {
      set(store, ORDERS, 0, 1);
      Path snapshot = server.save();
      set(store, OTHER, 0, 11);
      Sighting before = store.sight(ORDERS);
      long revision = revision();
      server.restore(snapshot);
      while (revision() <= revision) {
        server.ctl("put", "/unrelated", "x");
      }
      EtcdStores.awaitAnswer(() -> store.read(ORDERS));
      Sighting after = store.sight(ORDERS);
      assertThat(after.server()).isNotEqualTo(before.server());
      assertThat(set(store, ORDERS, 1, 2, before.server())).isFalse();
      assertThat(set(store, ORDERS, 1, 2, after.server())).isTrue();
    }
  }

  private static void set(EtcdLeaseStore store, ElectionName election, long from, long to) {
    assertThat(set(store, election, from, to, Optional.empty())).isTrue();
  }

  private static boolean set(
      EtcdLeaseStore store, ElectionName election, long from, long to, Optional<String> server) {
    StoredRecord next = EtcdStores.record(to, "x");
    return store.compareAndSet(election, from, next, server);
  }

  /** Asks again while etcd is out of reach. */
  private static boolean answer(Supplier<Boolean> call) throws Exception {
    for (int i = 0; i < 600; i++) {
      try {
        return call.get();
      } catch (IncumbentException _) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    throw new AssertionError("out of reach for 30 s");
  }

  @Test
  void stillReportsChangesAfterARestore() throws Exception {
    List<ElectionName> told = new CopyOnWriteArrayList<>();
    try (EtcdLeaseStore store = EtcdStores.open(server.url())) {
      set(store, OTHER, 0, 1);
      Path snapshot = server.save();
      for (int i = 1; i < 50; i++) {
        set(store, OTHER, i, i + 1);
      }
      store.onChange(told::add);
      server.restore(snapshot);
      long version = 0;
      for (int i = 0; i < 600 && !told.contains(ORDERS); i++) {
        long from = version++;
        assertThat(answer(() -> set(store, ORDERS, from, from + 1, Optional.empty()))).isTrue();
        TimeUnit.MILLISECONDS.sleep(50);
      }
      assertThat(told).contains(ORDERS);
    }
  }
}
