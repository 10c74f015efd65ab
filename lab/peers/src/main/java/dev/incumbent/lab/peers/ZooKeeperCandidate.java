package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.BusyClients;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;

/**
 * A ZooKeeper candidate, through Curator's LeaderLatch. Its token is its znode's sequence number
 * plus one.
 */
final class ZooKeeperCandidate {
  private static final int CONNECTION_MILLIS = 15_000;
  private static final byte[] VALUE = "x".repeat(256).getBytes(StandardCharsets.UTF_8);

  private ZooKeeperCandidate() {}

  /**
   * Takes the connection string, the candidate's name, the session timeout in milliseconds, and
   * optionally the election, which defaults to {@code bench}.
   */
  public static void main(String[] args) throws Exception {
    PeerCommands commands = PeerCommands.fromStdin();
    String election = "/" + (args.length > 3 ? args[3] : "bench");
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            args[0],
            Integer.parseInt(args[2]),
            CONNECTION_MILLIS,
            new ExponentialBackoffRetry(100, 10))) {
      client.start();
      boolean keepRunning = true;
      while (keepRunning) {
        keepRunning = campaign(client, election, args[1], commands);
      }
    }
  }

  private static boolean campaign(
      CuratorFramework client, String election, String name, PeerCommands commands)
      throws Exception {
    BlockingQueue<Long> elected = new LinkedBlockingQueue<>();
    LeaderLatch latch = new LeaderLatch(client, election, name);
    latch.addListener(new LatchListener(elected, commands));
    latch.start();
    long electedNanos = elected.take();
    if (!latch.hasLeadership()) {
      latch.close();
      return true;
    }
    String node = latch.getOurPath();
    long token = Long.parseLong(node.substring(node.lastIndexOf('-') + 1)) + 1;
    boolean keepRunning = commands.lead(token, electedNanos, workloads(client));
    latch.close();
    commands.released(token);
    return keepRunning;
  }

  /** Forwards the latch's leadership changes. */
  private record LatchListener(BlockingQueue<Long> elected, PeerCommands commands)
      implements LeaderLatchListener {
    @Override
    public void isLeader() {
      elected.add(System.nanoTime());
    }

    @Override
    public void notLeader() {
      commands.onLost(System.nanoTime());
    }
  }

  private static Map<String, IntFunction<BusyClients.Work>> workloads(CuratorFramework client) {
    return Map.of(
        "write", writer -> () -> write(client, "/written/" + writer),
        "cycle", number -> () -> cycle(new InterProcessMutex(client, "/cycle/" + number)));
  }

  /** The first write creates the znode. */
  private static void write(CuratorFramework client, String node) throws Exception {
    try {
      var _ = client.setData().forPath(node, VALUE);
    } catch (KeeperException.NoNodeException _) {
      var _ = client.create().creatingParentsIfNeeded().forPath(node, VALUE);
    }
  }

  private static void cycle(InterProcessMutex mutex) throws Exception {
    mutex.acquire();
    mutex.release();
  }
}
