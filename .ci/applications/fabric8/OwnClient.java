import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Makes one request with fabric8's defaults, and prints the package of the HTTP client. */
public final class OwnClient {
  private static final String SETTINGS =
      """
      {"apiVersion": "v1", "kind": "ConfigMap", "data": {"colour": "blue"}}
      """;

  public static void main(String[] arguments) throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(SETTINGS.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    Config config = Config.empty();
    config.setMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      var data = client.configMaps().inNamespace("shop").withName("settings").get().getData();
      System.out.println(client.getHttpClient().getClass().getPackageName() + " read " + data);
    } finally {
      server.stop(0);
    }
    System.exit(0);
  }
}
