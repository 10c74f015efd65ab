package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.internal.shards.ShardListeners;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@Tag("spring")
@Isolated
class ShardListenerTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private static final List<Class<?>> TALLY = List.of(Tally.class, Replica.Scheduling.class);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("listener" + UUID.randomUUID());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  @Test
  void losesNoUpdateOfAPerShardMethodInAMoveOrAShutdown() {
    try (Replica a = start(TALLY, "a", "spring.main.lazy-initialization=true")) {
      Tally first = a.bean(Tally.class);
      Await.until(() -> first.state().size() == 4 && first.updates() > 20);
      try (Replica b = start(TALLY, "b")) {
        Tally second = b.bean(Tally.class);
        Await.until(() -> second.state().size() == 2 && second.updates() > 20);
        a.stop();
        Await.until(() -> second.state().size() == 4);

        b.bean(CampaignSwitch.class).switchOff().toCompletableFuture().join();

        assertThat(stored(b)).isEqualTo(first.updates() + second.updates());
        assertThat(first.state()).isEmpty();
        assertThat(second.state()).isEmpty();
        assertThat(b.bean(Shards.class).status().failures()).isZero();
      }
    }
  }

  @Test
  void aTransactionalOnCloseDropsTheStateOfALostShard() {
    try (Replica a = start(List.of(Tally.class), "a")) {
      Tally tally = a.bean(Tally.class);
      Await.until(() -> a.bean(Shards.class).owned().size() == 4);
      tally.add();

      coordinator.pause("tenants/shard/1").run();

      Await.until(() -> tally.dropped() == 1);
      assertThat(stored(a)).isZero();
    }
  }

  @Test
  void logsAFailedOnCloseAfterTheJvmHasRemovedItsLogHandlers() {
    try (Replica a = start(List.of(Unstored.class), "a")) {
      Shards shards = a.bean(Shards.class);
      Await.until(() -> shards.owned().size() == 4);
      withoutLogHandlers(a::stop);

      assertThat(log.text())
          .containsOnlyOnce("onClose of shard 3 of 'tenants' failed")
          .contains("the disk is full");
      assertThat(shards.status().failures()).isEqualTo(4);
    }
  }

  @Test
  void logsNoErrorForAnOnCloseThatFailsAfterItsLease() throws Exception {
    Shard ended;
    try (Replica a = start(List.of(Idle.class), "a")) {
      Shards shards = a.bean(Shards.class);
      Await.until(() -> shards.owned().size() == 4);
      ended = shards.call(0, Shard::current);
    }

    withoutLogHandlers(() ->
        assertThatThrownBy(() -> ShardListeners.close(new Unstored(), ended))
            .hasMessage("the disk is full"));

    assertThat(log.text()).doesNotContain("onClose of shard");
  }

  /** As at SIGTERM. */
  private static void withoutLogHandlers(Runnable action) {
    Logger root = Logger.getLogger("");
    List<Handler> handlers = List.of(root.getHandlers());
    handlers.forEach(root::removeHandler);
    try {
      action.run();
    } finally {
      handlers.forEach(root::addHandler);
    }
  }

  @Test
  void aGroupWithoutAListenerIsServed() {
    try (Replica a = start(List.of(Idle.class), "a", "incumbent.shards.other.count=2")) {
      Await.until(() -> a.bean("otherShards", Shards.class).owned().size() == 2);
    }
  }

  @Test
  void failsTheStartForAWrongDeclaration() {
    assertThatThrownBy(() -> start(List.of(Misspelled.class), "a"))
        .hasMessageContaining("unknown group 'tenant'. Set incumbent.shards.tenant.count");
    assertThatThrownBy(() -> start(List.of(Tally.class, Idle.class), "a"))
        .hasMessageContaining("is the second one of the group 'tenants'");
    assertThatThrownBy(() -> start(List.of(Detached.class), "a"))
        .hasMessageContaining("must finish onClose for one shard");
    assertThatThrownBy(() -> start(List.of(Repeated.class), "a"))
        .hasMessageContaining("must finish onOpen for one shard");
    assertThatThrownBy(() -> start(List.of(Hidden.class), "a"))
        .hasMessageContaining("ShardListener 'hidden' was found too late");
  }

  private static int stored(Replica replica) {
    return replica.bean(JdbcTemplate.class).queryForObject("SELECT SUM(n) FROM tally", int.class);
  }

  private Replica start(List<Class<?>> beans, String name, String... properties) {
    List<String> all = new ArrayList<>(List.of(properties));
    all.add("incumbent.shards.tenants.count=4");
    all.add("incumbent.coordinator=" + coordinator.uri());
    all.add("incumbent.ttl=1m");
    return Replica.start(beans, name, url, all.toArray(String[]::new));
  }

  static class Tally implements ShardListener {
    private final Map<Integer, AtomicInteger> state = new ConcurrentHashMap<>();
    private final AtomicInteger updates = new AtomicInteger();
    private final AtomicInteger dropped = new AtomicInteger();
    private final JdbcTemplate jdbc;
    private final Shards shards;

    Tally(JdbcTemplate jdbc, Shards shards) {
      this.jdbc = jdbc;
      this.shards = shards;
      jdbc.execute(
          "CREATE TABLE IF NOT EXISTS tally (shard INT PRIMARY KEY, n INT)"
              + " AS SELECT X, 0 FROM SYSTEM_RANGE(0, 3)");
    }

    @Override
    public String group() {
      return shards.name();
    }

    @Override
    @Transactional(readOnly = true)
    public void onOpen(Shard shard) {
      String select = "SELECT n FROM tally WHERE shard = ?";
      int n = jdbc.queryForObject(select, int.class, Shard.current().number());
      state.put(shard.number(), new AtomicInteger(n));
    }

    @Override
    @Transactional
    public void onClose(Shard shard) {
      assertThat(TransactionSynchronizationManager.isActualTransactionActive()).isTrue();
      int n = state.remove(shard.number()).get();
      if (shard.leadership().remaining().isZero()) {
        dropped.incrementAndGet();
      } else {
        jdbc.update("UPDATE tally SET n = ? WHERE shard = ?", n, shard.number());
      }
    }

    @Scheduled(fixedDelay = 5)
    @PerShard("tenants")
    public void add() {
      updates.incrementAndGet();
      state.get(Shard.current().number()).incrementAndGet();
    }

    Map<Integer, AtomicInteger> state() {
      return state;
    }

    int updates() {
      return updates.get();
    }

    int dropped() {
      return dropped.get();
    }
  }

  static class Idle implements ShardListener {
    @Override
    public String group() {
      return "tenants";
    }

    @Override
    public void onOpen(Shard shard) {}

    @Override
    public void onClose(Shard shard) {}
  }

  static class Unstored extends Idle {
    @Override
    public void onClose(Shard shard) {
      throw new IllegalStateException("the disk is full");
    }
  }

  static class Misspelled extends Idle {
    @Override
    public String group() {
      return "tenant";
    }
  }

  static class Detached extends Idle {
    @Override
    @Async
    public void onClose(Shard shard) {}
  }

  static class Repeated extends Idle {
    @Override
    @PerShard("tenants")
    public void onOpen(Shard shard) {}
  }

  static class Hidden {
    @Bean
    @DependsOn("tenantsShards")
    Object hidden() {
      return new Idle();
    }
  }
}
