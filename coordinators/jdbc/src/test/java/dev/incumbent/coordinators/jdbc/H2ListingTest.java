package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"", ";COLLATION=ENGLISH", ";IGNORECASE=TRUE"})
  void listsEachElectionOnceInTheOrderOfItsCharacters(String setting) throws Exception {
    List<String> names = List.of("B", "D", "a", "a-z", "a/b", "ab", "c", "\u00e4z");
    try (Coordinator client = connect("pages" + setting.length(), setting)) {
      for (String name : names) {
        Await.answer(client.campaign(campaign(name), _ -> {}).finished());
      }
      List<String> listed = new ArrayList<>();
      boolean more = true;
      for (int i = 0; more && i < 2 * names.size(); i++) {
        String after = listed.isEmpty() ? "" : listed.getLast();
        var page = Await.answer(client.elections().list("", after, 2, Freshness.LINEARIZABLE));
        page.value().elections().forEach(it -> listed.add(it.view().election().value()));
        more = page.value().more();
      }
      assertThat(listed).isEqualTo(names);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {";COLLATION=ENGLISH STRENGTH PRIMARY", ";IGNORECASE=TRUE"})
  void takesNoElectionForAnotherThatDiffersInCase(String setting) throws Exception {
    try (Coordinator client = connect("case" + setting.length(), setting)) {
      Await.answer(client.campaign(campaign("orders"), _ -> {}).finished());

      assertThatThrownBy(() -> find(client, "Orders"))
          .hasMessageContainingAll("'Orders'", "'orders'", "Rename");
      assertThat(find(client, "orders")).isPresent();
      assertThat(find(client, "invoices")).isEmpty();
    }
  }

  private static Optional<?> find(Coordinator client, String name) throws Exception {
    return Await.answer(client.elections().find(new ElectionName(name), Freshness.LINEARIZABLE))
        .value();
  }

  private static CampaignConfig campaign(String election) {
    return CampaignConfig.of(new ElectionName(election), new CandidateName("a")).build();
  }

  private static Coordinator connect(String name, String setting) {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1" + setting);
    return JdbcProvider.connect(database, ClientConfig.of("a").withTtl(Duration.ofSeconds(20)));
  }
}
