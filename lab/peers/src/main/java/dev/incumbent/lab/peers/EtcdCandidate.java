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
 * A candidate in etcd's own election, through jetcd, with a lease that is kept alive. Its token is
 * the revision at which its key was created.
 */
final class EtcdCandidate {
  private static final long PAUSE_MILLIS = 100;

  private EtcdCandidate() {}

  /**
   * Takes the comma-separated endpoints, the candidate's name, the lease in seconds, and optionally
   * the election, which defaults to {@code bench}.
   */
  public static void main(String[] args) throws InterruptedException {
    PeerCommands commands = PeerCommands.fromStdin();
    ByteSequence election = bytes(args.length > 3 ? args[3] : "bench");
    try (Client client = Client.builder().endpoints(args[0].split(",")).build()) {
      boolean keepRunning = true;
      while (keepRunning) {
        keepRunning =
            campaignWithNewLease(
                client, Long.parseLong(args[2]), election, bytes(args[1]), commands);
      }
    }
  }

  /**
   * Campaigns with one lease until it is lost or {@code end} arrives, and returns whether to
   * continue. jetcd does not retry a call whose server dies, so the candidate then starts again.
   */
  private static boolean campaignWithNewLease(
      Client client, long seconds, ByteSequence election, ByteSequence name, PeerCommands commands)
      throws InterruptedException {
    try {
      long lease = client.getLeaseClient().grant(seconds).get().getID();
      return campaignWithLease(lease, client, election, name, commands);
    } catch (ExecutionException e) {
      System.err.println("it stands anew: " + e.getCause());
      Thread.sleep(PAUSE_MILLIS);
      return true;
    }
  }

  private static boolean campaignWithLease(
      long lease, Client client, ByteSequence election, ByteSequence name, PeerCommands commands)
      throws InterruptedException, ExecutionException {
    KeepAliveListener keepAlive = new KeepAliveListener(commands);
    CloseableClient keepAliveStream = client.getLeaseClient().keepAlive(lease, keepAlive);
    try {
      boolean keepRunning = true;
      while (keepRunning && !keepAlive.lost) {
        keepRunning = campaign(client, lease, election, name, commands, keepAlive);
      }
      return keepRunning;
    } finally {
      keepAliveStream.close();
      if (!keepAlive.lost) {
        awaitRelease(client.getLeaseClient().revoke(lease));
      }
    }
  }

  /** A failure is only logged, because whatever is not released expires with its lease. */
  private static void awaitRelease(CompletableFuture<?> response) throws InterruptedException {
    try {
      var _ = response.get();
    } catch (ExecutionException e) {
      System.err.println("it is not given back: " + e.getCause());
    }
  }

  private static boolean campaign(
      Client client,
      long lease,
      ByteSequence electionName,
      ByteSequence name,
      PeerCommands commands,
      KeepAliveListener keepAlive)
      throws InterruptedException, ExecutionException {
    Election election = client.getElectionClient();
    CompletableFuture<CampaignResponse> won = election.campaign(electionName, lease, name);
    // etcd also reports a win to a candidate whose lease expired while it waited.
    var _ = CompletableFuture.anyOf(won, keepAlive.ended).get();
    if (keepAlive.lost) {
      var unusedRevocation = client.getLeaseClient().revoke(lease);
      return true;
    }
    LeaderKey leader = won.get().getLeader();
    long token = leader.getRevision();
    boolean keepRunning = commands.lead(token, System.nanoTime(), workloads(client, lease, name));
    if (!keepAlive.lost) {
      awaitRelease(election.resign(leader));
    }
    commands.released(token);
    return keepRunning;
  }

  private static Map<String, IntFunction<BusyClients.Work>> workloads(
      Client client, long lease, ByteSequence name) {
    Election election = client.getElectionClient();
    KV store = client.getKVClient();
    ByteSequence value = bytes("x".repeat(256));
    return Map.of(
        "write",
        writer ->
            () -> {
              // Without a timeout, a write that was in flight when its server died may never
              // return.
              var _ = store.put(bytes("written/" + writer), value).get(1, TimeUnit.SECONDS);
            },
        "cycle",
        number ->
            () -> {
              ByteSequence ownElection = bytes("cycle-" + number);
              var _ =
                  election
                      .resign(election.campaign(ownElection, lease, name).get().getLeader())
                      .get();
            });
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  /** Treats the leadership as lost when the lease expires or its keep-alive stream ends. */
  private static final class KeepAliveListener implements StreamObserver<LeaseKeepAliveResponse> {
    private final PeerCommands commands;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean lost;

    private KeepAliveListener(PeerCommands commands) {
      this.commands = commands;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      if (response.getTTL() <= 0) {
        onLost("the lease has ended");
      }
    }

    @Override
    public void onError(Throwable failure) {
      onLost(failure.toString());
    }

    @Override
    public void onCompleted() {
      onLost("its stream has ended");
    }

    private void onLost(String reason) {
      long now = System.nanoTime();
      lost = true;
      commands.onLost(now);
      ended.complete(null);
      System.err.println("the lease is kept alive no more: " + reason);
    }
  }
}
