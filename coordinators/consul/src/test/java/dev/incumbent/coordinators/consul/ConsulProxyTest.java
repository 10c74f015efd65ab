package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.coordinators.consul.ConsulServer.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A proxy before Consul that sends each write twice, and passes the second answer on. */
@Timeout(120)
@Tag("long")
final class SentTwiceTest {
  @Test
  void aWriteThatWasSentTwiceIsNotTakenForRefused() throws Exception {
    ConsulServer server = ConsulServer.begin();
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", exchange -> pass(server, exchange));
    proxy.start();
    int port = proxy.getAddress().getPort();
    try (ConsulLeaseStore store = Stores.open(port, "place", Stores.PATIENT)) {
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(3, "never"))).isFalse();
      assertThat(store.read(Stores.ORDERS)).contains(Stores.record(2, "second"));
    } finally {
      proxy.stop(0);
      server.stop();
    }
  }

  private static void pass(ConsulServer server, HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    String path = exchange.getRequestURI().toString();
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    try {
      Answer answer = server.call(method, path, body);
      if (method.equals("PUT")) {
        assertThat(answer.body()).contains("true");
        answer = server.call(method, path, body);
        assertThat(answer.body()).contains("false");
      }
      byte[] bytes = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    } catch (IOException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(e);
    } finally {
      exchange.close();
    }
  }
}
