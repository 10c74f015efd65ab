package dev.incumbent.testing;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import org.junit.jupiter.api.Test;

/** L-9 and L-11 for a coordinator with a real server. */
public abstract class HealthyLeaderContract {
  /** Starts a server, which the test stops. */
  protected abstract StoreServer begin() throws Exception;

  /** What the store's page adds to the URI, if its library's pool keeps silent connections. */
  protected String poolSettings() {
    return "";
  }

  @Test
  public final void l9_electsWhileTheCommonPoolIsBlocked() throws Exception {
    StoreServer server = begin();
    try {
      BlockedCommonPool.assertElects(server.url());
    } finally {
      server.stop();
    }
  }

  @Test
  public final void l9_leaderContinuesWhenItsConnectionsGoSilent() throws Exception {
    StoreServer server = begin();
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      SilentConnections.assertLeaderContinues(proxy, server.url(proxy.port()) + poolSettings());
    } finally {
      server.stop();
    }
  }

  @Test
  public final void l11_fencedLeaderSurvivesAnOutage() throws Exception {
    StoreServer server = begin();
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      Outages.assertLeaderSurvives(proxy, server.url(proxy.port()), server.url());
    } finally {
      server.stop();
    }
  }
}
