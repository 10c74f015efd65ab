package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.RenewalLoad;
import dev.incumbent.lab.harness.StdinCommands;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A process with many etcd leases, each renewed again as soon as its previous keep-alive is
 * acknowledged. Its streams share one connection to the leader, because the other servers would
 * forward each request to it. Its commands are {@code open COUNT …} and {@code count MILLIS}.
 */
final class EtcdRenewals {
  /** A server processes the requests of one stream sequentially. */
  private static final int STREAMS = 16;

  /** The maximum number of grants in flight. */
  private static final int WINDOW = 500;

  private final Client client;
  private final ManagedChannel leader;
  private final long ttlSeconds;
  private final RenewalLoad load = new RenewalLoad();
  private volatile boolean stopping;

  private EtcdRenewals(Client client, ManagedChannel leader, long ttlSeconds) {
    this.client = client;
    this.leader = leader;
    this.ttlSeconds = ttlSeconds;
  }

  /** Takes the comma-separated endpoints, the process's name, and the lease in seconds. */
  public static void main(String[] args) throws Exception {
    String[] endpoints = args[0].split(",", -1);
    try (Client client = Client.builder().endpoints(endpoints).build()) {
      URI address = URI.create(leader(client, endpoints));
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress(address.getHost(), address.getPort())
              .usePlaintext()
              .directExecutor()
              .build();
      EtcdRenewals renewals = new EtcdRenewals(client, channel, Long.parseLong(args[2]));
      StdinCommands.read(renewals::execute);
      renewals.stopping = true;
      var _ = channel.shutdownNow();
    }
  }

  private static String leader(Client client, String[] endpoints) throws Exception {
    for (String endpoint : endpoints) {
      StatusResponse status = client.getMaintenanceClient().statusMember(endpoint).get();
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return endpoint;
      }
    }
    throw new IllegalStateException("no server says that it leads");
  }

  private void execute(String[] command) throws Exception {
    switch (command[0]) {
      case "open" -> open(Integer.parseInt(command[1]));
      case "count" -> System.out.println(load.run(Long.parseLong(command[1])));
      default -> throw StdinCommands.unknown(command[0]);
    }
  }

  private void open(int count) {
    List<Long> leases = new ArrayList<>();
    for (int i = 0; i < count; i += WINDOW) {
      List<CompletableFuture<LeaseGrantResponse>> grants = new ArrayList<>();
      for (int j = i; j < Math.min(i + WINDOW, count); j++) {
        grants.add(client.getLeaseClient().grant(ttlSeconds));
      }
      grants.forEach(grant -> leases.add(grant.join().getID()));
    }
    for (int i = 0; i < STREAMS; i++) {
      new Stream(this).start(leases, i);
    }
    System.out.println("opened " + count + " " + System.nanoTime());
  }

  /** A stream that sends a lease's next keep-alive when the previous one is acknowledged. */
  private static final class Stream implements StreamObserver<LeaseKeepAliveResponse> {
    private final EtcdRenewals owner;
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    private Stream(EtcdRenewals owner) {
      this.owner = owner;
      this.requests = LeaseGrpc.newStub(owner.leader).leaseKeepAlive(this);
    }

    private void start(List<Long> leases, int first) {
      for (int i = first; i < leases.size(); i += STREAMS) {
        long lease = leases.get(i);
        owner.load.ready(lease, () -> sendKeepAlive(lease));
      }
    }

    /** Synchronized because a gRPC stream is not thread-safe. */
    private synchronized void sendKeepAlive(long lease) {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      if (response.getTTL() <= 0) {
        System.out.println("violated - a lease that was kept alive has ended");
        return;
      }
      owner.load.acknowledged(response.getID(), () -> sendKeepAlive(response.getID()));
    }

    @Override
    public void onError(Throwable failure) {
      if (!owner.stopping) {
        System.out.println("violated - a stream of keep-alives failed: " + failure);
      }
    }

    @Override
    public void onCompleted() {}
  }
}
