package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.testing.Leading;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A storage that goes back: restored backups, deleted keys, a new Consul in the old one's place.
 */
@Tag("consul")
@Timeout(300)
final class ConsulRestoreTest {
  private static final String KEY = "/v1/kv/place/elections/orders";
  private static final Duration TTL = Duration.ofSeconds(4);

  private ConsulServer server;

  @BeforeEach
  void begin() throws Exception {
    server = ConsulServer.begin();
  }

  @AfterEach
  void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  private ConsulLeaseStore open() {
    return Stores.open(server.port(), "place", Stores.PATIENT);
  }

  @Test
  void aWriteComputedFromALaterRecordDoesNotReplaceARestoredOne() throws Exception {
    try (ConsulLeaseStore store = open();
        ConsulLeaseStore other = open()) {
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      Path backup = server.save();
      assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(store.read(Stores.ORDERS)).isPresent();
      server.restore(backup);

      assertThat(store.compareAndSet(Stores.ORDERS, 2, Stores.record(3, "stale"))).isFalse();
      assertThat(other.read(Stores.ORDERS)).contains(Stores.record(1, "first"));
      assertThat(other.compareAndSet(Stores.ORDERS, 1, Stores.record(4, "next"))).isTrue();
    }
  }

  /** Its raft log begins anew, so that an index comes again that had belonged to another record. */
  @Test
  void aRepeatedIndexInANewConsulLetsNoStaleWriterWin() throws Exception {
    try (ConsulLeaseStore stale = open();
        ConsulLeaseStore other = open()) {
      assertThat(stale.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      Path backup = server.save();
      raiseIndexTo(index() + 60);
      assertThat(stale.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "lost"))).isTrue();
      assertThat(stale.read(Stores.ORDERS)).contains(Stores.record(2, "lost"));
      long readNanos = System.nanoTime();
      long repeated = index();

      // One of Consul's own writes can take the index, so this setup may need another attempt.
      int attempts = 0;
      do {
        restoreAndWriteAt(repeated, backup);
      } while (index() != repeated && ++attempts < 5);
      assertThat(index()).as("the same index, another record").isEqualTo(repeated);
      Leading.awaitThat(
          "no index is remembered from before",
          () -> System.nanoTime() - readNanos > Revisions.LIFE_MILLIS * 1_000_000);

      assertThat(stale.compareAndSet(Stores.ORDERS, 2, Stores.record(4, "stale"))).isFalse();
      assertThat(other.read(Stores.ORDERS)).contains(Stores.record(3, "other"));
    }
  }

  private void restoreAndWriteAt(long index, Path backup) throws Exception {
    server.stop();
    server.startEmpty();
    server.restore(backup);
    try (ConsulLeaseStore writer = open()) {
      assertThat(writer.read(Stores.ORDERS)).isPresent();
      raiseIndexTo(index - 1);
      assertThat(writer.compareAndSet(Stores.ORDERS, 1, Stores.record(3, "other"))).isTrue();
    }
  }

  /** Writes something else until the newest index is that one, or a later one. */
  private void raiseIndexTo(long wanted) throws Exception {
    long at = 0;
    while (at < wanted) {
      assertThat(server.call("PUT", "/v1/kv/other", "after " + at).status()).isEqualTo(200);
      at = modifyIndex(server.call("GET", "/v1/kv/other?consistent", "").body());
    }
  }

  private long index() throws Exception {
    return modifyIndex(server.call("GET", KEY + "?consistent", "").body());
  }

  private static long modifyIndex(String entry) {
    return Long.parseLong(entry.replaceFirst("(?s).*\"ModifyIndex\":\\s*(\\d+).*", "$1"));
  }

  @Test
  void s1_grantsNoTokenAgainThatAProcessHasSeen() throws Exception {
    Coordinator one = Leading.connect(server.url(), TTL);
    Coordinator two = Leading.connect(server.url(), TTL);
    try (Coordinator three = Leading.connect(server.url(), TTL)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      Path backup = server.save();
      CompletableFuture<Leadership> next = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      one.close();
      Leadership second = Leading.within(next);
      assertThat(second.token().value()).isGreaterThan(first.token().value());
      CompletableFuture<Leadership> last = Leading.lead(three, "c");
      Leading.awaitQueue(two);

      server.restore(backup);
      two.close();
      assertThat(Leading.within(last).token().value()).isGreaterThan(second.token().value());
    } finally {
      one.close();
      two.close();
    }
  }

  @Test
  void s1_theHolderRecreatesADeletedRecord() throws Exception {
    Coordinator one = Leading.connect(server.url(), TTL);
    try (Coordinator two = Leading.connect(server.url(), TTL)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> next = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      server.run("kv", "delete", "test/incumbent/elections/orders");
      Leading.awaitQueue(one);
      assertThat(first.stopSignal().cause()).as("the holder goes on").isEmpty();
      one.close();
      assertThat(Leading.within(next).token().value()).isGreaterThan(first.token().value());
    } finally {
      one.close();
    }
  }

  @Test
  void s1_aLeaderStopsWhenThePrefixIsDeletedAndTokensContinueOnceTheIdIsBack() throws Exception {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    try (Coordinator one = Leading.connect(server.url(), TTL)) {
      Leadership first =
          Leading.within(Leading.lead(one, "a", it -> tokens.add(it.token().value())));
      String key = ConsulServer.PREFIX + "/coordinator";
      String id = server.run("kv", "get", key).strip();
      server.run("kv", "delete", "-recurse", ConsulServer.PREFIX);
      Leading.awaitThat("it is told to stop", () -> first.stopSignal().cause().isPresent());

      server.run("kv", "put", key, id);
      Leading.awaitThat("it leads again", () -> tokens.size() == 2);
      assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }
  }

  @Test
  void refusesAnEmptyPlaceUntilItsIdIsPutBack() throws Exception {
    try (ConsulLeaseStore store = open()) {
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      String id = store.clusterId();
      server.run("kv", "delete", "-recurse", "place");
      assertThatThrownBy(() -> store.read(Stores.ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("key 'place/coordinator' was deleted")
          .hasMessageContaining("consul kv put place/coordinator " + id);
      assertThatThrownBy(() -> store.compareAndSet(Stores.ORDERS, 0, Stores.record(2, "never")))
          .isInstanceOf(LeadershipLostException.class);

      server.run("kv", "put", "place/coordinator", id);
      assertThat(store.read(Stores.ORDERS)).isEmpty();
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(3, "next"))).isTrue();
    }
  }

  @Test
  void recoversADeletedIdFromTheRecords() throws Exception {
    try (ConsulLeaseStore store = open();
        ConsulLeaseStore later = open()) {
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      server.run("kv", "put", "place/elections/a-stranger", "no record");
      server.run("kv", "delete", "place/coordinator");
      assertThat(later.clusterId()).isEqualTo(store.clusterId());
      assertThat(later.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();

      server.run("kv", "delete", "place/coordinator");
      assertThat(store.read(new ElectionName("new"))).isEmpty();
      assertThat(server.run("kv", "get", "place/coordinator").strip()).isEqualTo(later.clusterId());
    }
  }

  @Test
  void aChangedIdIsNoticedThoughTheRecordStays() throws Exception {
    try (Coordinator one = Leading.connect(server.url(), Duration.ofSeconds(20));
        ConsulLeaseStore later = Stores.open(server.url(), Stores.PATIENT)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      String key = ConsulServer.PREFIX + "/coordinator";
      String id = server.run("kv", "get", key).strip();
      server.run("kv", "put", key, "another");
      assertThat(first.stopSignal().await(Duration.ofSeconds(60))).isTrue();
      assertThat(first.stopSignal().cause()).contains(StopSignal.Cause.LOST);
      assertThatThrownBy(() -> later.read(Stores.ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("consul kv put " + key + " " + id);
    }
  }

  @Test
  void refusesThePlaceOfAnotherCluster() throws Exception {
    try (ConsulLeaseStore store = open()) {
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      server.run("kv", "delete", "-recurse", "place");
      try (ConsulLeaseStore later = open()) {
        assertThat(later.compareAndSet(Stores.ORDERS, 0, Stores.record(2, "new"))).isTrue();
        assertThat(later.clusterId()).isNotEqualTo(store.clusterId());
        assertThatThrownBy(() -> store.read(Stores.ORDERS))
            .isInstanceOf(LeadershipLostException.class)
            .hasMessageContaining("has id " + later.clusterId())
            .hasMessageContaining("consul kv put place/coordinator " + store.clusterId());
        assertThat(store.list("", "", 10)).containsExactly(Stores.ORDERS);
        assertThat(later.read(Stores.ORDERS)).isEqualTo(Optional.of(Stores.record(2, "new")));
      }
    }
  }
}
