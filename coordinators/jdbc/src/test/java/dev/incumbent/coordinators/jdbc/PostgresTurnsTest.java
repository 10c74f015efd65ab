package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
@Tag("ci")
final class PostgresTurnsTest {
  @Test
  void k4_requestReachesOnlyTheSameStoreAndIsNoChange() throws Exception {
    PostgresServer server = PostgresServer.begin();
    List<ElectionName> changes = new CopyOnWriteArrayList<>();
    List<String> requests = new CopyOnWriteArrayList<>();
    try (JdbcLeaseStore near = Stores.open(server.url());
        JdbcLeaseStore far = Stores.open(server.url());
        JdbcLeaseStore other = Stores.open(server.url() + "&incumbentSchema=other")) {
      near.onChange(changes::add, requests::add);
      Stores.connect(near);

      Await.until(() -> {
        other.requestYield("from another schema");
        far.requestYield("1 2 0 Zoë's orders");
        return requests.size() > 1;
      });

      assertThat(requests).containsOnly("1 2 0 Zoë's orders");
      assertThat(changes).isEmpty();
    } finally {
      server.stop();
    }
  }
}
