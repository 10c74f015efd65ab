package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three processes of {@code examples/spring-lock} on PostgreSQL. */
@Tag("frameworks")
final class SpringLockTest {
  private static final List<Replica> replicas = new ArrayList<>();
  private static PostgresServer server;
  private static Database database;

  @BeforeAll
  @Timeout(3_600)
  static void startThreeReplicas() throws Exception {
    server = PostgresServer.begin();
    database = new Database(server.url());
    Path jar = ExampleBuild.build("spring-lock").resolve("spring-lock.jar");
    Path directory = Files.createDirectories(ExampleBuild.TARGET.resolve("logs/spring-lock"));
    Files.writeString(directory.resolve("application.properties"), "card.delay=300ms\n");
    for (String name : List.of("a", "b", "c")) {
      Replica replica = Replica.start(name, jar, server.url(), directory);
      replicas.add(replica);
      replica.payWithRetries(0);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    replicas.forEach(it -> it.process().destroyForcibly().onExit().join());
    server.destroy();
  }

  @Test
  void recordsOnePaymentForConcurrentRequests() throws Exception {
    List<CompletableFuture<Boolean>> requests =
        IntStream.range(0, 30).mapToObj(i -> replicas.get(i % 3).pay(1)).toList();

    requests.forEach(CompletableFuture::join);
    replicas.forEach(it -> it.payWithRetries(1));

    assertThat(database.count("payment WHERE order_id = 1")).isOne();
  }

  @Test
  void rollsBackThePaymentOfAPausedHolder() throws Exception {
    Replica holder = replicas.get(0);
    CompletableFuture<Boolean> stale;
    String transaction;
    try (Hold hold = database.hold("payment")) {
      stale = holder.pay(2);
      Session writer = hold.awaitWriter();
      holder.signal("STOP");
      hold.release();
      transaction = writer.awaitTransaction();
    }

    replicas.get(1).payWithRetries(2);
    holder.signal("CONT");

    assertThat(stale.get()).isFalse();
    assertThat(database.awaitOutcome(transaction)).isEqualTo("aborted");
    assertThat(database.count("payment WHERE order_id = 2")).isOne();
  }
}
