package dev.incumbent.lab.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * A process that campaigns in many etcd elections. A candidate wins by creating the election's key,
 * in a transaction that requires it to be absent, with a lease that is kept alive. A standby has
 * one watch on all keys, and retries when one is deleted. The token is the revision at which the
 * key was created.
 *
 * <p>etcd's own election API, with one blocking call per election, does not finish with thousands
 * of elections.
 */
final class EtcdMass implements MassCommands.Campaign {
  /** The maximum number of transactions in flight. */
  private static final int WINDOW = 1_000;

  private final Client client;
  private final KV store;
  private final long lease;
  private final ByteSequence name;
  private final MassReporter reporter;
  private final Map<String, Long> held = new ConcurrentHashMap<>();
  private final List<CompletableFuture<Void>> firstAttempts = new ArrayList<>();
  private final Semaphore window = new Semaphore(WINDOW);
  private volatile boolean leaving;

  private EtcdMass(Client client, long lease, String name, MassReporter reporter) {
    this.client = client;
    this.store = client.getKVClient();
    this.lease = lease;
    this.name = bytes(name);
    this.reporter = reporter;
  }

  /** Takes the comma-separated endpoints, the candidate's name, and the lease in seconds. */
  public static void main(String[] args) throws Exception {
    try (Client client = Client.builder().endpoints(args[0].split(",", -1)).build()) {
      long lease = client.getLeaseClient().grant(Long.parseLong(args[2])).get().getID();
      CloseableClient keepAlive = client.getLeaseClient().keepAlive(lease, new KeepAliveListener());
      MassCommands.read(events -> new EtcdMass(client, lease, args[1], events));
      keepAlive.close();
      var _ = client.getLeaseClient().revoke(lease).get();
    }
  }

  @Override
  public void start() throws InterruptedException {
    WatchOption deletions = WatchOption.builder().isPrefix(true).withNoPut(true).build();
    var _ = client.getWatchClient().watch(bytes(reporter.prefix()), deletions, this::onWatchEvents);
    for (int i = 0; i < reporter.count(); i++) {
      firstAttempts.add(attempt(reporter.prefix() + i));
    }
  }

  private void onWatchEvents(WatchResponse response) {
    for (WatchEvent event : response.getEvents()) {
      String election = event.getKeyValue().getKey().toString(StandardCharsets.UTF_8);
      if (event.getEventType() == WatchEvent.EventType.DELETE && !leaving) {
        retry(election);
      }
    }
  }

  /** Bypasses the window, because the watch thread must not block. */
  private void retry(String election) {
    var _ = commit(election).thenAccept(result -> onResult(election, result));
  }

  private CompletableFuture<Void> attempt(String election) throws InterruptedException {
    window.acquire();
    return commit(election)
        .whenComplete((_, _) -> window.release())
        .thenAccept(result -> onResult(election, result));
  }

  private CompletableFuture<TxnResponse> commit(String election) {
    ByteSequence key = bytes(election);
    PutOption leased = PutOption.builder().withLeaseId(lease).build();
    return store
        .txn()
        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
        .Then(Op.put(key, name, leased))
        .commit();
  }

  private void onResult(String election, TxnResponse result) {
    if (result.isSucceeded()) {
      held.put(election, result.getHeader().getRevision());
      reporter.elected(election, result.getHeader().getRevision());
    }
  }

  @Override
  public void awaitCampaigning() {
    firstAttempts.forEach(CompletableFuture::join);
  }

  @Override
  public void leave() throws InterruptedException {
    leaving = true;
    List<CompletableFuture<Void>> deletions = new ArrayList<>();
    for (Map.Entry<String, Long> entry : held.entrySet()) {
      window.acquire();
      reporter.releasing(entry.getKey(), entry.getValue());
      deletions.add(
          store
              .delete(bytes(entry.getKey()))
              .whenComplete((_, _) -> window.release())
              .thenAccept(_ -> reporter.released(entry.getKey(), entry.getValue())));
    }
    deletions.forEach(CompletableFuture::join);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  /** Only logs failures: a process that just holds its keys does not need the responses. */
  private static final class KeepAliveListener implements StreamObserver<LeaseKeepAliveResponse> {
    @Override
    public void onNext(LeaseKeepAliveResponse response) {}

    @Override
    public void onError(Throwable failure) {
      System.err.println("the lease is kept alive no more: " + failure);
    }

    @Override
    public void onCompleted() {}
  }
}
