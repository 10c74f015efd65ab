package dev.incumbent.lab.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.incumbent.cli.dev.ChildProcesses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The routing of requests to etcd. */
@Tag("lab")
@Isolated("it replaces the JVM's proxy")
class EtcdServersTest {
  @TempDir Path directory;

  @Test
  void bypassesTheJvmsProxy() throws IOException {
    ProxySelector before = ProxySelector.getDefault();
    HttpServer proxy = serve(0, 1);
    try (ChildProcesses children = new ChildProcesses(directory)) {
      EtcdServers servers = new EtcdServers(children, directory, List.of());
      HttpServer server = serve(URI.create(servers.clientUrl(0)).getPort(), 2);
      try {
        ProxySelector.setDefault(ProxySelector.of(proxy.getAddress()));

        assertThat(servers.statusNumber(0, "raftTerm")).isEqualTo(2);
      } finally {
        server.stop(0);
      }
    } finally {
      ProxySelector.setDefault(before);
      proxy.stop(0);
    }
  }

  private static HttpServer serve(int port, int term) throws IOException {
    byte[] status = ("{\"raftTerm\":" + term + "}").getBytes(StandardCharsets.UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, status.length);
          exchange.getResponseBody().write(status);
          exchange.close();
        });
    server.start();
    return server;
  }
}
