package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.hosts.Ports;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** An application whose proxy for outbound calls also receives the requests to Consul. */
@Tag("consul")
@Isolated("it sets the JVM's proxy")
final class JvmProxyTest {
  @Test
  void errorsNameTheProxy() throws Exception {
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    proxy.start();
    int port = proxy.getAddress().getPort();
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress("127.0.0.1", port)));
    try (ConsulLeaseStore store = Stores.open(Ports.free(), "place", Stores.PATIENT)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("the proxy 127.0.0.1:" + port + " or Consul returned 403")
          .hasMessageContaining("http.nonProxyHosts");
      proxy.stop(0);
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("via the proxy 127.0.0.1:" + port);
    } finally {
      ProxySelector.setDefault(before);
      proxy.stop(0);
    }
  }
}
