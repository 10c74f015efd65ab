package dev.incumbent.coordinators.consul;

import static dev.incumbent.coordinators.consul.Stores.ORDERS;
import static dev.incumbent.coordinators.consul.Stores.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("consul")
final class ConsulNotificationsTest {
  /** Is reported after {@link Stores#ORDERS}. */
  private static final ElectionName LAST = new ElectionName("zebras");

  @Test
  void reportsTwiceToTheWriterSoThatALeaderReadsItsRenewal() throws Exception {
    ConsulServer server = ConsulServer.begin();
    try (ConsulLeaseStore writer = Stores.open(server.port(), "shop", PATIENT);
        ConsulLeaseStore reader = Stores.open(server.port(), "shop", PATIENT)) {
      assertThat(writer.compareAndSet(ORDERS, 0, Stores.record(1, "body"))).isTrue();
      assertThat(writer.compareAndSet(LAST, 0, Stores.record(1, "body"))).isTrue();
      assertThat(reader.read(ORDERS)).isPresent();

      assertThat(firstReports(writer)).startsWith(ORDERS, ORDERS, LAST);
      assertThat(firstReports(reader)).startsWith(ORDERS, LAST);
    } finally {
      server.stop();
    }
  }

  private static List<ElectionName> firstReports(ConsulLeaseStore store) {
    List<ElectionName> reports = new CopyOnWriteArrayList<>();
    store.onChange(reports::add);
    Await.until(() -> reports.contains(LAST));
    return List.copyOf(reports);
  }
}
