package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

final class H2ListingTest {
  @Test
  void listsInACompatibilityModeWithoutLimit() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:listing;MODE=MSSQLServer");
    ClientConfig config = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    try (Coordinator client = JdbcProvider.connect(database, config)) {
      // After a wide name, it uses both queries.
      var page = client.elections().list("", "g/lock/000000", 1, Freshness.LINEARIZABLE);
      assertThat(Await.answer(page).value().elections()).isEmpty();
      assertThat(CoordinatorWiring.of(client).supportsWideLocks()).isTrue();
    }
  }

  @Test
  void listsByPrefixInALinguisticCollation() {
    try (JdbcLeaseStore store = Stores.open("jdbc:h2:mem:collated;COLLATION=ENGLISH")) {
      Prefixes.check(store);
    }
  }
}
