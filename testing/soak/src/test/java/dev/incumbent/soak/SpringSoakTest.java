package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A Spring Boot application with a leader, a job, locks and shards. */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class SpringSoakTest {
  private Subject shop;

  @Test
  void doesNotGrow() throws Exception {
    try (Database database = new Database();
        Soak soak = new Soak("spring")) {
      start(soak, database);

      soak.idle();

      soak.allow(wideKeys(Shop.ORDERS));
      soak.allow(claimedKeys(Shop.ORDERS));
      soak.repeat(
          "jobs, locks and shards",
          8,
          _ -> request("move shards", "work"),
          Bound.perCycle(2_000, "shop: log bytes", "logs each leadership and run"));

      soak.assertNoGrowth();
    }
  }

  @Test
  void doesNotGrowWhenItsContextRestarts() throws Exception {
    try (Database database = new Database();
        Soak soak = new Soak("spring-restarts")) {
      start(soak, database);

      soak.allow(wideKeys(2 * Shop.ORDERS));
      soak.repeat(
          "restarts",
          5,
          _ -> request("new context", "work", "stop and start", "work"),
          Bound.perCycle(30_000, "shop: log bytes", "logs each start and stop"));

      soak.assertNoGrowth();
    }
  }

  private static List<Bound> wideKeys(long perCycle) {
    String reason = "a wide group has up to 65,536 elections";
    String tables = " of incumbent_(election|fence)";
    return List.of(
        Bound.perCycle(perCycle, "database: rows" + tables, reason),
        Bound.perCycle(2_000 * perCycle, "database: stored bytes" + tables, reason));
  }

  /** A map entry with its key and token, in {@code ElectionRows}. */
  private static List<Bound> claimedKeys(long perCycle) {
    String reason = "a fence remembers its claim of each row, up to 65,536 for a wide group";
    String types = ".*\\.(ElectionName|TokenSpace|ConcurrentHashMap\\$Node|String|Long)|\\[B";
    return List.of(
        Bound.perCycle(perCycle + 2, "shop: instances of (" + types + ")", reason),
        Bound.perCycle(7 * perCycle, "shop: live objects", reason),
        Bound.perCycle(300 * perCycle, "shop: live bytes", reason));
  }

  private void start(Soak soak, Database database) throws IOException {
    soak.measure(database::read);
    soak.allow(Database.jobHistory(1, 3));
    shop =
        soak.program(
            "shop",
            Shop.class,
            "--spring.datasource.url=" + database.url(),
            "--management.endpoints.web.exposure.include=health",
            "--incumbent.coordinator=datasource",
            "--incumbent.ttl=" + Soak.TTL_OPTION,
            "--incumbent.jobs.history-size=3",
            "--incumbent.jobs.poll-interval=200ms",
            "--incumbent.shards.tenants.count=" + Shop.SHARDS,
            "--incumbent.shards.tenants.initial-delay=0s");
    request("work");
  }

  private void request(String... requests) throws IOException {
    for (String request : requests) {
      assertThat(shop.ask(request)).as(request).isEqualTo("done");
    }
  }
}
