package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With an irregular schedule, a short lead must not change the lease that a run gets. */
@Tag("h2")
class ShortLeadLeaseTest {
  private final Map<String, Long> leaseMillis = new ConcurrentHashMap<>();
  private final DriverDataSource database =
      new DriverDataSource(
          "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE",
          "app",
          "");

  @Test
  void aRunHasTheLeaseThatItsNextInstantCanWaitFor() {
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.schedule(JobDefinition.onRequest("warm-up"), _ -> recordLease(incumbent, "warm-up"));
      jobs.runNow("warm-up");
      Await.until(() -> leaseMillis.containsKey("warm-up"));

      jobs.schedule(dueIn("urgent", 5, 55), _ -> recordLease(incumbent, "urgent"));
      jobs.schedule(dueIn("patient", 5, 33), _ -> recordLease(incumbent, "patient"));

      Await.until(() -> leaseMillis.size() == 3);
      assertThat(leaseMillis).containsAllEntriesOf(Map.of("urgent", 5_000L, "patient", 20_000L));
    }
  }

  private static JobDefinition dueIn(String name, long... seconds) {
    long now = Instant.now().getEpochSecond();
    String field =
        LongStream.of(seconds)
            .mapToObj(it -> "" + (now + it) % 60)
            .collect(Collectors.joining(","));
    return JobDefinition.of(name, field + " * * * * *", ZoneOffset.UTC);
  }

  private void recordLease(Incumbent incumbent, String job) {
    var read =
        incumbent
            .coordinator()
            .elections()
            .find(new ElectionName("job/" + job), Freshness.LINEARIZABLE)
            .toCompletableFuture()
            .join();
    leaseMillis.putIfAbsent(
        job, read.value().orElseThrow().view().holder().orElseThrow().ttlMillis());
  }
}
