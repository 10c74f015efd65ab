package dev.incumbent.coordinators.etcd;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.RecordChannel.RecordSubscription;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.EtcdServer;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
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
    // A common limit of proxies, and the lowest that RFC 9113 recommends.
    var limit = List.of("--max-concurrent-streams=100");
    server = EtcdServer.begin(new EtcdServer.Setup("http", limit, List.of()));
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
  void leavesStreamsForCalls() {
    List<RecordSubscription> all = new ArrayList<>(List.of(watch));
    for (int i = 0; i < 150; i++) {
      all.add(store.watch(new ElectionName("orders-" + i), _ -> {}));
    }
    Await.until("most watches run", () -> running(all).size() >= 90);

    for (int i = 0; i < 20; i++) {
      assertThat(store.read(ORDERS)).isPresent();
    }

    List<RecordSubscription> first = running(all);
    first.forEach(RecordSubscription::close);
    Await.until("the others run", () -> running(all).size() == all.size() - first.size());
  }

  private static List<RecordSubscription> running(List<RecordSubscription> watches) {
    return watches.stream().filter(it -> it.covers(Long.MAX_VALUE)).toList();
  }

  /** The manual recommends jetcd 0.8.5 beside Vert.x 4, and it only half-closes a watch. */
  @Test
  void freesTheStreamOfAHalfClosedWatch() throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.port(), InsecureChannelCredentials.create())
            .intercept(new CallLimits(Duration.ofSeconds(5)))
            .build();
    try {
      for (int i = 0; i < 150; i++) {
        CountDownLatch created = new CountDownLatch(1);
        var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(WatchResponse response) {
                created.countDown();
              }
            },
            new Metadata());
        call.request(1);
        call.sendMessage(
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build());
        assertThat(created.await(20, TimeUnit.SECONDS)).as("watch %d starts", i).isTrue();
        call.halfClose();
      }
    } finally {
      channel.shutdownNow();
    }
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
