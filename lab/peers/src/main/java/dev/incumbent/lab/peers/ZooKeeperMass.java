package dev.incumbent.lab.peers;

import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * A process that campaigns in many ZooKeeper elections, with one Curator LeaderLatch each. A token
 * is its znode's sequence number plus one.
 */
final class ZooKeeperMass implements MassCommands.Campaign {
  private static final int CONNECTION_MILLIS = 15_000;
  private static final long POLL_MILLIS = 50;

  private final CuratorFramework client;
  private final String name;
  private final MassReporter reporter;
  private final List<LeaderLatch> latches = new ArrayList<>();

  private ZooKeeperMass(CuratorFramework client, String name, MassReporter reporter) {
    this.client = client;
    this.name = name;
    this.reporter = reporter;
  }

  /** Takes the connection string, the candidate's name, and the session timeout in milliseconds. */
  public static void main(String[] args) throws Exception {
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            args[0],
            Integer.parseInt(args[2]),
            CONNECTION_MILLIS,
            new ExponentialBackoffRetry(100, 10))) {
      client.start();
      MassCommands.read(events -> new ZooKeeperMass(client, args[1], events));
    }
  }

  @Override
  public void start() throws Exception {
    for (int i = 0; i < reporter.count(); i++) {
      String election = reporter.prefix() + i;
      LeaderLatch latch = new LeaderLatch(client, "/" + election, name);
      latch.addListener(
          new LeaderLatchListener() {
            @Override
            public void isLeader() {
              reporter.elected(election, token(latch));
            }

            @Override
            public void notLeader() {}
          });
      latches.add(latch);
      latch.start();
    }
  }

  private static long token(LeaderLatch latch) {
    String node = latch.getOurPath();
    return Long.parseLong(node.substring(node.lastIndexOf('-') + 1)) + 1;
  }

  @Override
  public void awaitCampaigning() throws InterruptedException {
    while (latches.stream().anyMatch(latch -> latch.getOurPath() == null)) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void leave() throws Exception {
    for (int i = 0; i < latches.size(); i++) {
      LeaderLatch latch = latches.get(i);
      String election = reporter.prefix() + i;
      long token = token(latch);
      boolean led = latch.hasLeadership();
      if (led) {
        reporter.releasing(election, token);
      }
      latch.close();
      if (led) {
        reporter.released(election, token);
      }
    }
  }
}
