package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.testing.Await;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A client that leads nothing logs both ends of an outage. */
@Isolated
final class OutageLoggingTest {
  private final Logger logger = Logger.getLogger("dev.incumbent.client.outage");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private volatile boolean isDown;

  @BeforeEach
  void captureLog() {
    logger.setFilter(record -> lines.add(record.getLevel() + " " + record.getMessage()));
  }

  @AfterEach
  void restoreLog() {
    logger.setFilter(null);
  }

  @Test
  void logsTheEndOfALoggedOutage() {
    isDown = true;
    try (Coordinator client = connect()) {
      Await.until(
          "the outage is known", () -> !client.health().why().equals(CoordinatorHealth.NOT_TRIED));
      isDown = false;
      Await.until("the outage is over", () -> client.health().state() == State.AVAILABLE);
    }
    assertThat(lines).hasSize(2).endsWith("INFO elections are available again");
    assertThat(lines.getFirst()).startsWith("WARNING elections are unavailable");
  }

  @Test
  void logsNothingAtAnOrdinaryStart() {
    try (Coordinator client = connect()) {
      Await.until("it is connected", () -> client.health().state() == State.AVAILABLE);
    }
    assertThat(lines).isEmpty();
  }

  private Coordinator connect() {
    var memory = new InMemoryLeaseStore(new MemoryRecords(), true);
    var store =
        (LeaseStore)
            Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(),
                new Class<?>[] {LeaseStore.class},
                (_, method, arguments) -> {
                  if (isDown && method.getName().equals("clusterId")) {
                    throw Failure.of(FailureCode.UNAVAILABLE, "connection refused").toException();
                  }
                  return method.invoke(memory, arguments);
                });
    return StoreCoordinators.connect(store, ClientConfig.of("a"), "memory");
  }
}
