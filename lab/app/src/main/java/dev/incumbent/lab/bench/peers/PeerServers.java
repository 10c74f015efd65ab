package dev.incumbent.lab.bench.peers;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.bench.deployment.SystemServers;

/** The servers of a peer, one of which leads them. */
interface PeerServers extends SystemServers {
  /** Waits until one of them leads them; which, from 0. */
  int awaitLeader() throws InterruptedException;

  /** The process of one, which may have ended. */
  ChildProcess process(int server);

  /** Starts one again, on its data; returns when it has caught up with the leader. */
  void restart(int server) throws InterruptedException;
}
