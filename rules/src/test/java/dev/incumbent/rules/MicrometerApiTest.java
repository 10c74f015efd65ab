package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Candidacy;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobMetrics;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.Locks;
import dev.incumbent.micrometer.IncumbentMetrics;
import dev.incumbent.micrometer.LockMetrics;
import dev.incumbent.micrometer.RefusedWrites;
import dev.incumbent.shards.ShardMetrics;
import dev.incumbent.shards.Shards;
import dev.incumbent.test.TestCoordinator;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** What dashboards and alerts read from Micrometer: the name, type, unit and tags of each meter. */
class MicrometerApiTest {
  @Test
  void keepsEveryRecordedMeter() throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    CountDownLatch ended = new CountDownLatch(1);
    registry
        .config()
        .onMeterAdded(meter -> {
          if (meter.getId().getName().equals(IncumbentMetrics.ENDS)) {
            ended.countDown();
          }
        });
    new RefusedWrites().bindTo(registry);
    try (TestCoordinator coordinator = TestCoordinator.start();
        Incumbent incumbent = coordinator.connect();
        IncumbentMetrics metrics = new IncumbentMetrics(incumbent)) {
      metrics.bindTo(registry);
      Candidacy candidacy = incumbent.lead("jobs", leadership -> leadership.stopSignal().await());
      coordinator.awaitLeadership("jobs");
      candidacy.close();
      assertThat(ended.await(60, TimeUnit.SECONDS)).as("the end is counted").isTrue();
      Shards shards = Shards.of(incumbent, "accounts").count(1).build();
      new ShardMetrics(shards).bindTo(registry);
      shards.close();
      LockMetrics locks = new LockMetrics();
      locks.bindTo(registry);
      Locks orders = Locks.builder(incumbent, "orders").listener(locks).build();
      var _ = orders.call(1, Duration.ofMinutes(1), _ -> true);
    }
    registerJobMeters(registry);
    promises(registry).check("micrometer.txt");
  }

  private static void registerJobMeters(MeterRegistry registry) {
    JdbcDataSource database = new JdbcDataSource();
    database.setUrl("jdbc:h2:mem:job-meters;DB_CLOSE_DELAY=-1");
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build();
        JobMetrics metrics = new JobMetrics(jobs)) {
      metrics.bindTo(registry);
      jobs.schedule(JobDefinition.onRequest("invoices"), _ -> {});
      jobs.handle(JobDefinition.onRequest("receipts"), _ -> {});
    }
  }

  @Test
  void reportsAMeterWithAnotherNameTypeUnitOrTag() {
    assertThat(broken(it -> gauge("other").register(it))).containsExactly("left is gone");
    assertThat(broken(it -> it.counter("left", "election", "a")))
        .contains("left no longer has: is a GAUGE");
    assertThat(broken(it -> gauge("left").baseUnit("days").register(it)))
        .containsExactly("left no longer has: has the unit seconds");
    assertThat(broken(it -> Gauge.builder("left", () -> 1).baseUnit("seconds").register(it)))
        .containsExactly("left no longer has: has the tag election");
  }

  @Test
  void acceptsNewMetersAndTags() {
    assertThat(
            broken(it -> {
              gauge("left").tag("zone", "b").register(it);
              gauge("more").register(it);
            }))
        .isEmpty();
  }

  private static Gauge.Builder<?> gauge(String name) {
    return Gauge.builder(name, () -> 1).baseUnit("seconds").tag("election", "a");
  }

  private static List<String> broken(Consumer<MeterRegistry> change) {
    MeterRegistry before = new SimpleMeterRegistry();
    gauge("left").register(before);
    MeterRegistry after = new SimpleMeterRegistry();
    change.accept(after);
    return promises(before).brokenBy(promises(after));
  }

  private static Promises promises(MeterRegistry registry) {
    Promises promises = new Promises();
    for (Meter meter : registry.getMeters()) {
      Meter.Id id = meter.getId();
      List<String> lines = new ArrayList<>(List.of("is a " + id.getType()));
      if (id.getBaseUnit() != null) {
        lines.add("has the unit " + id.getBaseUnit());
      }
      id.getTags().forEach(tag -> lines.add("has the tag " + tag.getKey()));
      promises.add(id.getName(), lines);
    }
    return promises;
  }
}
