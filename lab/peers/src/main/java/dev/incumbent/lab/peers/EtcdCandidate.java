package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.BusyClients;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * A candidate of etcd's own election, through jetcd, with a lease that is kept alive. Its token is
 * the revision at which its key was made.
 */
final class EtcdCandidate {
  private static final long PAUSE_MILLIS = 100;

  private EtcdCandidate() {}

  /**
   * Takes the endpoints with commas between, the candidate's name, the lease in seconds, and the
   * election unless that is {@code bench}.
   */
  public static void main(String[] args) throws InterruptedException {
    PeerOrders orders = PeerOrders.read();
    ByteSequence election = bytes(args.length > 3 ? args[3] : "bench");
    try (Client client = Client.builder().endpoints(args[0].split(",")).build()) {
      boolean goesOn = true;
      while (goesOn) {
        goesOn = stand(client, Long.parseLong(args[2]), election, bytes(args[1]), orders);
      }
    }
  }

  /**
   * Stands with one lease, until that is lost or it is told to end; whether to go on. What a server
   * that dies takes along is not tried again by jetcd: then it stands anew.
   */
  private static boolean stand(
      Client client, long seconds, ByteSequence election, ByteSequence name, PeerOrders orders)
      throws InterruptedException {
    try {
      long lease = client.getLeaseClient().grant(seconds).get().getID();
      return standWith(lease, client, election, name, orders);
    } catch (ExecutionException e) {
      System.err.println("it stands anew: " + e.getCause());
      Thread.sleep(PAUSE_MILLIS);
      return true;
    }
  }

  private static boolean standWith(
      long lease, Client client, ByteSequence election, ByteSequence name, PeerOrders orders)
      throws InterruptedException, ExecutionException {
    Alive alive = new Alive(orders);
    CloseableClient kept = client.getLeaseClient().keepAlive(lease, alive);
    try {
      boolean goesOn = true;
      while (goesOn && !alive.lost) {
        goesOn = campaign(client, lease, election, name, orders, alive);
      }
      return goesOn;
    } finally {
      kept.close();
      if (!alive.lost) {
        giveBack(client.getLeaseClient().revoke(lease));
      }
    }
  }

  /** What cannot be given back ends with its lease. */
  private static void giveBack(CompletableFuture<?> answer) throws InterruptedException {
    try {
      var unused = answer.get();
    } catch (ExecutionException e) {
      System.err.println("it is not given back: " + e.getCause());
    }
  }

  private static boolean campaign(
      Client client,
      long lease,
      ByteSequence named,
      ByteSequence name,
      PeerOrders orders,
      Alive alive)
      throws InterruptedException, ExecutionException {
    Election election = client.getElectionClient();
    CompletableFuture<CampaignResponse> won = election.campaign(named, lease, name);
    // etcd also reports a win to a candidate whose lease expired while it waited.
    var unused = CompletableFuture.anyOf(won, alive.ended).get();
    if (alive.lost) {
      var unusedRevocation = client.getLeaseClient().revoke(lease);
      return true;
    }
    LeaderKey leader = won.get().getLeader();
    long token = leader.getRevision();
    boolean goesOn = orders.lead(token, System.nanoTime(), works(client, lease, name));
    if (!alive.lost) {
      giveBack(election.resign(leader));
    }
    orders.released(token);
    return goesOn;
  }

  private static Map<String, IntFunction<BusyClients.Work>> works(
      Client client, long lease, ByteSequence name) {
    Election election = client.getElectionClient();
    KV store = client.getKVClient();
    ByteSequence value = bytes("x".repeat(256));
    return Map.of(
        "write",
        writer ->
            () -> {
              // Else a write that was under way when its server died may never return.
              var unused = store.put(bytes("written/" + writer), value).get(1, TimeUnit.SECONDS);
            },
        "cycle",
        number ->
            () -> {
              ByteSequence own = bytes("cycle-" + number);
              var unused =
                  election.resign(election.campaign(own, lease, name).get().getLeader()).get();
            });
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  /** What the lease's stream says: when that ends, or the lease has, the leadership is lost. */
  private static final class Alive implements StreamObserver<LeaseKeepAliveResponse> {
    private final PeerOrders orders;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean lost;

    private Alive(PeerOrders orders) {
      this.orders = orders;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      if (answer.getTTL() <= 0) {
        lose("the lease has ended");
      }
    }

    @Override
    public void onError(Throwable failure) {
      lose(failure.toString());
    }

    @Override
    public void onCompleted() {
      lose("its stream has ended");
    }

    private void lose(String why) {
      long now = System.nanoTime();
      lost = true;
      orders.lose(now);
      ended.complete(null);
      System.err.println("the lease is kept alive no more: " + why);
    }
  }
}
