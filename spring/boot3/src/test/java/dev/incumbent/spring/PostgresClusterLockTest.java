package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.test.FenceAudit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** The same tests on PostgreSQL, and those that need its features or wait for timers. */
@Tag("spring")
@Tag("ci")
class PostgresClusterLockTest extends ClusterLockTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  @Override
  String newDatabase() {
    return SCHEMAS.create();
  }

  @Test
  void replicasThatDoNotCampaignLoseNoUpdateOfAProtectedTable() throws Exception {
    outside.update("INSERT INTO entry VALUES ('0')");
    List<Class<?>> beans = List.of(Orders.class, TransactionsFirst.class);
    try (Replica a = Replica.start(beans, "a", url, "incumbent.campaign=false");
        Replica b = Replica.start(beans, "b", url, "incumbent.campaign=false");
        FenceAudit audit = FenceAudit.of(a.bean(DataSource.class))) {
      outside.execute(TableProtection.of("entry").locks("orders").sql());
      List<Callable<Object>> calls = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        Replica replica = i % 2 == 0 ? a : b;
        JdbcTemplate jdbc = replica.bean(JdbcTemplate.class);
        Callable<Object> increment =
            () -> {
              Integer next = jdbc.queryForObject("SELECT what::int + 1 FROM entry", Integer.class);
              return jdbc.update("UPDATE entry SET what = ?", String.valueOf(next));
            };
        calls.add(() -> replica.bean(Orders.class).charge(7, increment));
      }
      for (Future<Object> call : threads.invokeAll(calls)) {
        call.get();
      }
      assertThat(entries()).containsExactly("20");
      audit.assertAllWritesFenced();
      assertThatThrownBy(() -> write(a, "unlocked")).hasStackTraceContaining("has no grant");
    }
  }

  @Test
  void honoursUnfencedAndTheMaximumHold() throws Exception {
    try (Replica a = start()) {
      a.bean(Orders.class)
          .maintain(() -> {
            a.bean(JdbcTemplate.class).execute("VACUUM entry");
            return assertThat(current().stopSignal().await(PATIENCE)).isTrue();
          });
    }
  }

  @Test
  void checksTheLeadershipAndTheLockAroundALock() throws Exception {
    try (Replica a = start()) {
      Orders orders = a.bean(Orders.class);
      assertThat(orders.leadAndLock(() -> current().election().value())).isEqualTo("report");
      orders.leadAndLock(() -> orders.charge(7, () -> write(a, "current")));

      List<Runnable> wake = new ArrayList<>();
      Callable<Object> paused = () -> wake.add(coordinator.pause("job")) && write(a, "x") > 0;
      assertThatThrownBy(() -> orders.leadAndLock(() -> orders.charge(7, paused)))
          .isInstanceOf(StaleTokenException.class);
      wake.forEach(Runnable::run);
      assertThat(entries()).containsExactly("current");
    }
  }
}
