package dev.incumbent.kit.store;

import dev.incumbent.election.Coordinator;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Clients of one server, each connected through its own proxy so that it can be cut off. */
public final class WiredClients {
  private final StoreServer server;
  private final Map<Coordinator, TcpProxy> proxies = new ConcurrentHashMap<>();

  WiredClients(StoreServer server) {
    this.server = server;
  }

  /**
   * Describes a server that can be restarted and whose clients can be cut off.
   *
   * @param lease a short TTL that the server can sustain
   */
  public static CoordinatorUnderTest under(StoreServer server, Duration lease) {
    WiredClients clients = new WiredClients(server);
    return CoordinatorUnderTest.of(lease, clients::connect)
        .signalsEveryEnd()
        .cutBy(clients::cut)
        .restartedBy(server::restart)
        .quorumLostBy(() -> {
          server.stop();
          return server::start;
        })
        .closedBy(clients::close);
  }

  Coordinator connect(ClientConfig config) throws IOException {
    TcpProxy proxy = new TcpProxy(server.port());
    try {
      Coordinator client = Coordinators.connect(server.url(proxy.port()), config);
      proxies.put(client, proxy);
      return client;
    } catch (RuntimeException e) {
      proxy.close();
      throw e;
    }
  }

  TcpProxy proxyOf(Coordinator client) {
    return Objects.requireNonNull(proxies.get(client));
  }

  private Step cut(Coordinator client) {
    TcpProxy proxy = proxyOf(client);
    proxy.fallSilent();
    return proxy::mend;
  }

  void close() {
    proxies.values().forEach(TcpProxy::close);
  }
}
