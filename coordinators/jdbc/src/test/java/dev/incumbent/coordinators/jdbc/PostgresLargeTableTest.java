package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class PostgresLargeTableTest extends LargeTableContract {
  private static PostgresServer server;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin(List.of("autovacuum=off"));
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  @Override
  String emptyDatabase() throws Exception {
    return create("ENCODING 'UTF8' LOCALE_PROVIDER icu ICU_LOCALE 'en-u-ka-shifted'");
  }

  private static String create(String options) throws Exception {
    String name = "e" + UUID.randomUUID().toString().replace('-', '_');
    Stores.execute(server.url(), "CREATE DATABASE " + name + " TEMPLATE template0 " + options);
    return server.url().replaceFirst("/\\w+\\?", "/" + name + "?");
  }

  @Override
  String fill() {
    return "INSERT INTO incumbent_election SELECT 'g' || n / 65536 || '/lock/'"
        + " || lpad((n % 65536)::text, 6, '0'), 1, 1, '', '' FROM generate_series(0, 655359) n";
  }

  @Override
  String analyze() {
    return "ANALYZE incumbent_election";
  }

  @Override
  String slowQuery() {
    return "SELECT 'a' AS election FROM pg_sleep(300)";
  }

  /** A page has up to 64 of these empty records, but only about five real ones. */
  @Override
  int sweepRangeRows() {
    return PostgresPageScan.RANGE_PAGES * 64;
  }

  @Override
  long rowsRead(JdbcLeaseStore store) {
    query(store, "SELECT pg_stat_force_next_flush()");
    return Long.parseLong(
        query(
            store,
            "SELECT pg_stat_get_tuples_returned('incumbent_election'::regclass)"
                + " + pg_stat_get_tuples_returned('incumbent_election_pkey'::regclass)"));
  }

  /** The row in the last page keeps the vacuum from shortening the file. */
  @Test
  void sweepsAVacuumedTableByItsRowsAndAFullOneByItsPages() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url, new StoreTimeouts(Duration.ofMinutes(1)))) {
      store.ping();
      Stores.execute(
          url,
          fill().replace("655359", "99999"),
          "INSERT INTO incumbent_election VALUES ('z', 1, 1, 'a#lock', '')",
          analyze());
      assertThat(store.scanHeld("", "", 1_000, true).end()).contains(" 1024");

      Stores.execute(url, "DELETE FROM incumbent_election WHERE election <> 'z'");
      // Other sessions publish their counters late, and can thereby undo a vacuum's.
      Await.until(() -> {
        Stores.execute(url, "VACUUM ANALYZE incumbent_election");
        return store.scanHeld("", "", 1_000, true).end().isEmpty();
      });

      // The counter also receives the vacuum's pages, some time after its session has ended.
      Await.until(() -> {
        long before = pagesRead(store);
        assertThat(store.scanHeld("", "", 1_000, true).names())
            .containsExactly(new ElectionName("z"));
        return pagesRead(store) - before < 20;
      });
      assertThat(Long.parseLong(query(store, "SELECT pg_relation_size('incumbent_election')")))
          .isGreaterThan(PostgresPageScan.RANGE_PAGES * 8_192L);
    }
  }

  private static long pagesRead(JdbcLeaseStore store) {
    query(store, "SELECT pg_stat_force_next_flush()");
    return Long.parseLong(
        query(store, "SELECT pg_stat_get_blocks_fetched('incumbent_election'::regclass)"));
  }

  @Test
  void listsByPrefixInAnotherEncoding() throws Exception {
    try (JdbcLeaseStore store = Stores.open(create("ENCODING 'WIN1252' LOCALE 'C'"))) {
      Prefixes.check(store, "a€b");
    }
  }

  @Test
  void boundsALockGroupInAColumnWithALinguisticCollation() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url)) {
      store.ping();
      Stores.execute(url, "ALTER TABLE incumbent_election ALTER election TYPE text");
      Prefixes.check(store);
      Stores.execute(url, fill().replace("655359", "999"));
      reads(store, 10, "width", () -> store.list("c/lock/", "", 1));
    }
  }
}
