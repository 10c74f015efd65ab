package dev.incumbent.examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.runtime.StartupEvent;
import io.quarkus.test.QuarkusDevModeTest;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Dev mode restarts the application in the same JVM, where an old candidate would live on. */
public class DevModeTest {
  private static final int PORT = freePort();

  /** The threads of an open {@code Incumbent} and of open {@code Jobs}. */
  private static final Pattern THREAD = Pattern.compile("incumbent-(client-.*|jobs)");

  private static final String PROPERTIES =
      """
      quarkus.http.host=127.0.0.1
      quarkus.http.port=%d
      quarkus.datasource.db-kind=h2
      quarkus.datasource.jdbc.url=jdbc:h2:mem:dev;DB_CLOSE_DELAY=-1
      quarkus.hibernate-orm.schema-management.strategy=update
      quarkus.devservices.enabled=false
      example.start=first
      """;

  @RegisterExtension
  static final QuarkusDevModeTest DEV_MODE =
      new QuarkusDevModeTest()
          .withApplicationRoot(root ->
              root.addClasses(Start.class)
                  .addClasses(HeartbeatService.class, InvoiceJob.class, Orders.class)
                  .addClasses(Heartbeat.class, Invoice.class, Payment.class)
                  .addAsResource(
                      new StringAsset(PROPERTIES.formatted(PORT)), "application.properties"));

  @Test
  void leavesNoCandidateBehindAfterAReloadOrAFailedStart() throws Exception {
    List<Thread> first = threads();
    assertThat(first).isNotEmpty();
    assertThat(reload("second")).isEqualTo(200);
    assertEnded(first);

    assertThat(reload("failing")).isEqualTo(500);
    assertEnded(threads());
    assertThat(reload("third")).isEqualTo(200);
  }

  /** Returns the status of the payment request that makes dev mode notice the change. */
  private static int reload(String start) throws Exception {
    DEV_MODE.modifyResourceFile(
        "application.properties", text -> text.replaceFirst("start=.*", "start=" + start));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORT + "/orders/1/payment"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode();
  }

  private static List<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> THREAD.matcher(thread.getName()).matches())
        .toList();
  }

  private static void assertEnded(List<Thread> threads) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join(30_000);
      assertThat(thread.isAlive()).as("%s is alive", thread.getName()).isFalse();
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Can fail the start after the service and the job have started. */
  @Singleton
  static class Start {
    void check(
        @Observes @Priority(Integer.MAX_VALUE) StartupEvent event,
        @ConfigProperty(name = "example.start", defaultValue = "first") String start) {
      if (start.equals("failing")) {
        throw new IllegalStateException("The test fails this start.");
      }
    }
  }
}
