package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.ShardOwner;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.shards.PerShardPostProcessor;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("spring")
@Isolated
class PerShardTest {
  private static final String COUNT = "incumbent.shards.tenants.count=4";

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("shards" + UUID.randomUUID());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  @Test
  void runsEachShardOnItsOwnerAndHandsOverAtShutdown() {
    List<Class<?>> beans = List.of(Relay.class, Replica.Scheduling.class);
    try (Replica a = start(beans, "a", COUNT);
        Replica b = start(beans, "b", COUNT, "incumbent.shards.tenants.address=http://b")) {
      Await.until(() -> shardsOf(a, "b").size() == 2 && a.bean(Shards.class).owned().size() == 2);
      List<Integer> moved = b.bean("tenantsShards", Shards.class).owned();
      assertThat(shardsOf(a, "b")).isEqualTo(moved);
      Await.until(() ->
          a.bean(Shards.class)
              .ownerOf(moved.getFirst())
              .map(ShardOwner::address)
              .equals(Optional.of("http://b")));

      a.stop();

      Await.until(() -> shardsOf(b, "b").size() == 4);
      MeterRegistry meters = b.bean(MeterRegistry.class);
      Await.until(() -> meters.get("incumbent.shards.owned").gauge().value() == 4);
    }
  }

  @Test
  void h1_h5_givesEachShardItsOwnFencedTransaction() {
    try (Replica a = start(List.of(Relay.class), "a", COUNT)) {
      Await.until(() -> a.bean(Shards.class).owned().size() == 4);
      Relay relay = a.bean(Relay.class);

      assertThatThrownBy(() -> relay.failFor(1)).hasMessage("shard 1");
      assertThat(shardsOf(a, "a")).containsExactly(0, 2, 3);

      assertThatThrownBy(
              () -> a.bean(TransactionTemplate.class).executeWithoutResult(_ -> relay.run()))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("opened outside");

      Runnable wake = coordinator.pause("tenants/shard/1");
      assertThatThrownBy(relay::run).isInstanceOf(StaleTokenException.class);
      wake.run();
      assertThat(shardsOf(a, "a")).containsExactly(0, 2, 3);
    }
  }

  @Test
  void h5_rejectsTheApplicationsTransactionAlsoInAnUnfencedTest() {
    try (Replica a = start(List.of(Relay.class), "a", COUNT, "incumbent.fenced=false")) {
      Await.until(() -> a.bean(Shards.class).owned().size() == 4);

      TransactionTemplate transaction = a.bean(TransactionTemplate.class);

      assertThatThrownBy(() -> transaction.executeWithoutResult(_ -> a.bean(Relay.class).run()))
          .hasMessageContaining("inside a transaction");
      assertThat(shardsOf(a, "a")).isEmpty();
    }
  }

  @Test
  void catchesUpOnShardsThatArriveAfterTheLatestCall() {
    List<Class<?>> beans = List.of(Hourly.class, Replica.Scheduling.class);
    try (Replica a = start(beans, "a", COUNT)) {
      Hourly old = a.bean(Hourly.class);
      Await.until(() -> old.ticks().size() >= 4 && old.startups().size() >= 4);
      try (Replica b = start(beans, "b", COUNT)) {
        Hourly next = b.bean(Hourly.class);
        Await.until(() -> next.ticks().size() >= 2);
        assertThat(old.ticks()).containsExactlyInAnyOrder(0, 1, 2, 3);
        a.stop();

        Await.until(() -> next.ticks().size() >= 4 && next.startups().size() >= 4);
        assertThat(next.ticks()).containsExactlyInAnyOrder(0, 1, 2, 3);
        assertThat(next.startups()).containsExactlyInAnyOrder(0, 1, 2, 3);
      }
    }
  }

  @Test
  void movesShardsAwayFromAReplicaWhoseMethodKeepsFailing() {
    try (Replica a = start(List.of(Broken.class, Replica.Scheduling.class), "a", COUNT)) {
      Shards broken = a.bean(Shards.class);
      Await.until(() -> broken.status().failures() > 20);
      assertThat(broken.owned()).as("without another member").hasSize(4);
      assertThat(a.bean(Broken.class).tried()).as("despite an Error").hasSize(4);
      assertThat(log.text()).contains("Broken.run() failed for");

      try (Replica b = start(List.of(Relay.class, Replica.Scheduling.class), "b", COUNT)) {
        Await.until(() -> shardsOf(b, "b").size() == 4);
      }
    }
  }

  @Test
  void warnsAboutARunThatHoldsUpTheOtherShards() {
    try (Replica a = start(List.of(Hangs.class, Replica.Scheduling.class), "a", COUNT)) {
      Semaphore gate = a.bean(Hangs.class).gate();
      try {
        Await.until(gate::hasQueuedThreads);
        a.bean(PerShardPostProcessor.class).check(System.nanoTime() + 61_000_000_000L);
        assertThat(log.text()).contains("Hangs.run() has been running for shard");
      } finally {
        gate.release(1_000_000);
      }
    }
  }

  @Test
  void failsTheStartForBadSettings() {
    List<Class<?>> beans = List.of(Relay.class);
    assertThatThrownBy(() -> start(beans, "a", "incumbent.shards.tenant.count=4"))
        .hasStackTraceContaining("Set incumbent.shards.tenants.count");
    assertThatThrownBy(() -> start(beans, "a", "incumbent.shards.tenants.count=0"))
        .hasStackTraceContaining("incumbent.shards.tenants: Shard count 0 is out of range");
    assertThatThrownBy(() -> start(List.of(Returns.class), "a", COUNT))
        .hasStackTraceContaining("Make it a void method");
    try (Replica a = start(beans, "a", COUNT)) {
      Await.until(() -> a.bean(Shards.class).owned().size() == 4);
      assertThatThrownBy(() -> start(beans, "b", "incumbent.shards.tenants.count=8"))
          .hasStackTraceContaining("into 4 shards, but this member into 8");
    }
  }

  private Replica start(List<Class<?>> beans, String name, String... properties) {
    List<String> all = new ArrayList<>(List.of(properties));
    all.add("incumbent.coordinator=" + coordinator.uri());
    all.add("incumbent.ttl=1m");
    return Replica.start(beans, name, url, all.toArray(String[]::new));
  }

  private static List<Integer> shardsOf(Replica reader, String replica) {
    return reader
        .bean(JdbcTemplate.class)
        .queryForList(
            "SELECT DISTINCT shard FROM relayed WHERE replica = ? ORDER BY 1",
            Integer.class,
            replica);
  }

  static class Relay {
    private final JdbcTemplate jdbc;
    private final String replica;

    Relay(JdbcTemplate jdbc, IncumbentProperties properties) {
      this.jdbc = jdbc;
      this.replica = String.valueOf(properties.candidate());
      jdbc.execute("CREATE TABLE IF NOT EXISTS relayed (shard INT, replica VARCHAR(20))");
    }

    @Scheduled(fixedDelay = 100)
    @PerShard("tenants")
    @Transactional
    public void run() {
      jdbc.update("INSERT INTO relayed VALUES (?, ?)", Shard.current().number(), replica);
    }

    @PerShard("${group:tenants}")
    @Transactional
    public void failFor(int shard) {
      run();
      if (Shard.current().number() == shard) {
        throw new IllegalStateException("shard " + shard);
      }
    }
  }

  static class Hourly implements ApplicationRunner {
    private final List<Integer> ticks = new CopyOnWriteArrayList<>();
    private final List<Integer> startups = new CopyOnWriteArrayList<>();

    @Scheduled(fixedDelay = 3_600_000)
    @PerShard("tenants")
    public void tick() {
      ticks.add(Shard.current().number());
    }

    @Override
    @PerShard("tenants")
    public void run(ApplicationArguments arguments) {
      startups.add(Shard.current().number());
    }

    List<Integer> ticks() {
      return ticks;
    }

    List<Integer> startups() {
      return startups;
    }
  }

  static class Broken {
    private final Set<Integer> tried = ConcurrentHashMap.newKeySet();

    @Scheduled(fixedDelay = 500)
    @PerShard("tenants")
    public void run() {
      tried.add(Shard.current().number());
      throw new NoClassDefFoundError("planted");
    }

    Set<Integer> tried() {
      return tried;
    }
  }

  static class Hangs {
    private final Semaphore gate = new Semaphore(0);

    @Scheduled(fixedDelay = 100)
    @PerShard("tenants")
    public void run() throws InterruptedException {
      gate.acquire();
    }

    Semaphore gate() {
      return gate;
    }
  }

  static class Returns {
    @PerShard("tenants")
    public int run() {
      return 1;
    }
  }
}
