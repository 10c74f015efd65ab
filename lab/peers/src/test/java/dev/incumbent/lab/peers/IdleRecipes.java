package dev.incumbent.lab.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** {@link IdleReplicas} with jetcd's election or Curator's latch, and one session per replica. */
final class IdleRecipes {
  private static final int CONNECTION_MILLIS = 15_000;

  private IdleRecipes() {}

  /** Takes {@code etcd} or {@code zookeeper}, the server's address, and the TTL in seconds. */
  public static void main(String[] args) throws Exception {
    int seconds = Integer.parseInt(args[2]);
    IdleReplicas.run(
        () -> args[0].equals("etcd") ? jetcd(args[1], seconds) : curator(args[1], seconds));
  }

  private static IdleReplicas.Replica jetcd(String address, int seconds) throws Exception {
    Client client = Client.builder().endpoints("http://" + address).build();
    long lease = client.getLeaseClient().grant(seconds).get().getID();
    var unusedStream = client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
    return (election, elected) -> {
      ByteSequence name = ByteSequence.from(election, StandardCharsets.UTF_8);
      var _ = client.getElectionClient().campaign(name, lease, name).thenRun(elected);
    };
  }

  private static IdleReplicas.Replica curator(String address, int seconds) {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            address, seconds * 1_000, CONNECTION_MILLIS, new ExponentialBackoffRetry(100, 10));
    client.start();
    return (election, elected) -> {
      LeaderLatch latch = new LeaderLatch(client, "/" + election);
      latch.addListener(
          new LeaderLatchListener() {
            @Override
            public void isLeader() {
              elected.run();
            }

            @Override
            public void notLeader() {}
          });
      latch.start();
    };
  }
}
