package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class SharedRenewalsSettingTest {
  private static final ClientConfig SHARING = ClientConfig.of("test").withSharedRenewals();

  private static LeaseStore store() {
    return new InMemoryLeaseStore(new MemoryRecords(), true);
  }

  private static List<String> logOfConnecting(ClientConfig config) {
    Logger logger = Logger.getLogger("dev.incumbent.client.store");
    List<String> lines = new CopyOnWriteArrayList<>();
    logger.setFilter(it -> !lines.add(new SimpleFormatter().formatMessage(it)));
    try {
      StoreCoordinators.connect(store(), config, "memory").close();
    } finally {
      logger.setFilter(null);
    }
    return lines;
  }

  @Test
  void isUnsetByDefaultAndSurvivesOtherSettings() {
    assertThat(ClientConfig.of("test").sharedRenewals()).isEmpty();
    assertThat(SHARING.withTtl(Duration.ofSeconds(9)).sharedRenewals()).contains(true);
    assertThat(
            SHARING
                .withSharedRenewals(false)
                .withDefaultTtl(Duration.ofSeconds(9))
                .sharedRenewals())
        .contains(false);
  }

  /** Kubernetes is such a store, although it sends notifications. */
  @Test
  void isIgnoredWithOneWarningIfTheStoreDoesNotReportResubscriptions() {
    assertThat(logOfConnecting(SHARING))
        .singleElement()
        .asString()
        .startsWith("shared renewals are ignored for memory");
    assertThat(logOfConnecting(ClientConfig.of("test"))).isEmpty();
    assertThat(logOfConnecting(SHARING.withSharedRenewals(false))).isEmpty();
  }
}
