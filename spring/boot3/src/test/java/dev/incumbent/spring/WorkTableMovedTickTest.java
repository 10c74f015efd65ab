package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Row: the work moves during a tick. The other kinds have one election, whose hand-over waits for
 * the running call. {@link WorkTableMissedTickTest} has the ticks that are due between two owners.
 */
class WorkTableMovedTickTest extends WorkTable {
  private static final String COUNT = "incumbent.shards.tenants.count=8";

  @Test
  void l6_aWarningNamesTheShardsThatMissACronTick() throws Exception {
    Replica a = start("a", List.of(Tick.class), COUNT);
    awaitOwned(a, 8);
    CompletableFuture<Void> tick =
        CompletableFuture.runAsync(a.bean(Tick.class)::settle, it -> new Thread(it).start());
    a.bean(Work.class).awaitHang();
    start("b", List.of(Tick.class), COUNT);
    awaitOwned(a, 4);
    List<Integer> kept = a.bean(Shards.class).owned();
    List<Integer> missed = IntStream.range(1, 8).boxed().filter(it -> !kept.contains(it)).toList();

    released.complete(null);
    Await.answer(tick);

    assertThat(warnings(""))
        .singleElement()
        .asString()
        .contains("Tick.settle()", missed.toString());
  }

  @Test
  void theGuidesRecipeSettlesEveryShardOnceAlthoughShardsMove() {
    LocalDate day = LocalDate.now(ZoneOffset.UTC);
    List<Class<?>> beans = List.of(Database.class, Nightly.class, Accounts.class);
    Replica a = start("a", it -> it.getBean(Work.class).hang(), beans, List.of(COUNT));
    a.bean(Work.class).awaitHang();
    Replica b = start("b", beans, COUNT);
    Await.until(() -> !b.bean(Shards.class).owned().isEmpty());

    released.complete(null);

    JdbcTemplate jdbc = a.bean(JdbcTemplate.class);
    String today = "SELECT shard FROM settlement WHERE settled_on = ? ORDER BY shard";
    Await.until(() -> jdbc.queryForList(today, Integer.class, day).size() >= 8);
    a.bean(Nightly.class).settle();
    b.bean(Nightly.class).settle();
    assertThat(jdbc.queryForList(today, Integer.class, day))
        .containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    assertThat(warnings("")).isEmpty();
  }

  private static void awaitOwned(Replica replica, int count) {
    Await.until(() -> replica.bean(Shards.class).owned().size() == count);
  }

  @EnableScheduling
  static class Tick {
    @Autowired private Work work;

    @Scheduled(cron = "0 0 0 29 2 *")
    @PerShard("tenants")
    public void settle() {
      work.hang();
    }
  }

  @EnableScheduling
  @EnableTransactionManagement
  static class Database {
    @Bean
    JdbcTemplate jdbc(DataSource source) {
      JdbcTemplate jdbc = new JdbcTemplate(source);
      jdbc.execute("CREATE TABLE IF NOT EXISTS settlement (shard INT, settled_on DATE)");
      jdbc.execute(
          "CREATE TABLE IF NOT EXISTS settled (shard INT, settled_on DATE, PRIMARY KEY (shard, settled_on))");
      return jdbc;
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  static class Accounts {
    @Autowired private JdbcTemplate jdbc;
    @Autowired private Work work;

    void settle(int shard, LocalDate day) {
      work.run();
      jdbc.update("INSERT INTO settlement VALUES (?, ?)", shard, day);
    }
  }

  static class Nightly {
    @Autowired private JdbcTemplate jdbc;
    @Autowired private Accounts accounts;

    // docs begin
    @Scheduled(fixedDelay = 60_000)
    @PerShard("tenants")
    @Transactional
    public void settle() {
      int shard = Shard.current().number();
      LocalDate today = LocalDate.now(ZoneOffset.UTC);
      String done = "SELECT shard FROM settled WHERE shard = ? AND settled_on = ?";
      if (jdbc.queryForList(done, shard, today).isEmpty()) {
        jdbc.update("INSERT INTO settled VALUES (?, ?)", shard, today);
        accounts.settle(shard, today);
      }
    }
    // docs end
  }
}
