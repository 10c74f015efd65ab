package dev.incumbent.lab.bench.peers;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.bench.deployment.SystemServers;

/** The servers of a peer, one of which is their leader. */
interface PeerServers extends SystemServers {
  /** Waits until a server is the leader, and returns its zero-based index. */
  int awaitLeader() throws InterruptedException;

  @Override
  default String leaderEndpoints() throws InterruptedException {
    return endpoints().split(",", -1)[awaitLeader()];
  }

  /** A server's process, which may have exited. */
  ChildProcess process(int server);

  /** Restarts a server on its existing data, and returns when it has caught up with the leader. */
  void restart(int server) throws InterruptedException;
}
