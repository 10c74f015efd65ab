package dev.incumbent.coordinators.etcd;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.RecordChannel.RecordSubscription;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.EtcdServer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The watch that carries one election's records, on a real etcd. */
@Tag("etcd")
@Timeout(240)
final class KeyWatchTest {
  private final BlockingQueue<Optional<Sighting>> notified = new LinkedBlockingQueue<>();
  private EtcdServer server;
  private EtcdLeaseStore writer;
  private EtcdLeaseStore store;
  private RecordSubscription watch;

  @BeforeEach
  void start() throws Exception {
    server = EtcdServer.begin();
    String uri = "etcd://127.0.0.1:" + server.port() + "/shop";
    writer = EtcdStores.open(uri);
    store = EtcdStores.open(uri);
    write(ORDERS);
    assertThat(store.read(ORDERS)).isPresent();
    watch = store.watch(ORDERS, notified::add);
    awaitWatch();
  }

  @AfterEach
  void stop() throws Exception {
    store.close();
    writer.close();
    server.stop();
  }

  private void awaitWatch() {
    Await.until("the watch runs", () -> watch.covers(Long.MAX_VALUE));
  }

  private void write(ElectionName name) {
    long version = writer.read(name).map(StoredRecord::version).orElse(0L);
    assertThat(writer.compareAndSet(name, version, EtcdStores.record(version + 1, "x"))).isTrue();
  }

  private Optional<Sighting> next() throws InterruptedException {
    return notified.poll(1, TimeUnit.MINUTES);
  }

  @Test
  void carriesItsOwnRecordAsAReadReturnsIt() throws Exception {
    write(new ElectionName("orders2"));
    write(ORDERS);

    assertThat(next()).contains(store.sight(ORDERS));
    assertThat(watch.covers(1)).as("a change before the watch").isFalse();
  }

  @Test
  void asksForAReadWhenItIsClosed() throws Exception {
    watch.close();

    assertThat(next()).isEmpty();
    assertThat(watch.covers(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void asksForAReadAfterADeletionAndStartsAgain() throws Exception {
    server.ctl("del", "/shop/election:orders");
    assertThat(next()).isEmpty();

    awaitWatch();
    write(ORDERS);
    assertThat(next()).contains(store.sight(ORDERS));
  }

  @Test
  void detectsARestoreThatLosesOnlyCarriedRecords() throws Exception {
    Path snapshot = server.save();
    write(ORDERS);
    Optional<String> before = next().orElseThrow().server();

    server.restore(snapshot);

    assertThat(next()).as("the end of the watch").isEmpty();
    EtcdStores.awaitAnswer(() -> assertThat(store.sight(ORDERS).server()).isNotEqualTo(before));
  }
}
