package dev.incumbent.coordinators.consul;

import dev.incumbent.kit.store.StoreServer;
import java.util.List;

/** Three servers that are one Consul; clients go to the first, whoever leads. */
final class ConsulServers implements StoreServer {
  private final List<ConsulServer> servers;

  private ConsulServers(List<ConsulServer> servers) {
    this.servers = servers;
  }

  static ConsulServers begin() throws Exception {
    return new ConsulServers(ConsulServer.three());
  }

  ConsulServer first() {
    return servers.getFirst();
  }

  /** Kills the leader, and starts it again once another leads. */
  void failOver() throws Exception {
    ConsulServer leader = find(true);
    leader.stop();
    for (ConsulServer server : servers) {
      if (server != leader) {
        server.awaitLeader();
      }
    }
    leader.start();
  }

  /** The server that leads, or one that does not. */
  ConsulServer find(boolean leads) throws Exception {
    for (ConsulServer server : servers) {
      if (server.isLeader() == leads) {
        return server;
      }
    }
    throw new AssertionError("no server is leader = " + leads);
  }

  @Override
  public int port() {
    return first().port();
  }

  @Override
  public String url(int port) {
    return first().url(port);
  }

  @Override
  public void stop() throws Exception {
    for (ConsulServer server : servers) {
      server.stop();
    }
  }

  @Override
  public void start() throws Exception {
    for (ConsulServer server : servers) {
      server.launch();
    }
    for (ConsulServer server : servers) {
      server.awaitLeader();
    }
  }
}
