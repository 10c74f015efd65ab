package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.stacks.StackChecks;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.util.ReflectionUtils;

/** In {@code @DSTransactional}, a connection defers its commit, and ignores rollback and close. */
@Tag("spring")
class DynamicDataSourceTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private StackChecks checks;
  private Transfers transfers;
  private EntryMapper entries;

  private Replica start(String product, String... settings) throws Exception {
    String url = product.equals("H2") ? Replica.memory("ds" + UUID.randomUUID()) : SCHEMAS.create();
    checks = new StackChecks(url);
    Replica replica = Replica.start(List.of(Database.class, Transfers.class), "a", url, settings);
    transfers = replica.bean(Transfers.class);
    entries = EntryMapper.of(replica);
    return replica;
  }

  @ParameterizedTest
  @ValueSource(strings = {"PostgreSQL", "H2"})
  void lockedMethodCommitsAllOrNothing(String product) throws Exception {
    try (Replica replica = start(product)) {
      assertThat(checks.run(transfers::plain, transfers::locked, entries::add))
          .hasRootCauseInstanceOf(StaleTokenException.class);
      assertThat(problems(replica)).doesNotContain("misuse");
    }
  }

  /** More calls than the pool has connections, so that a leak would show. */
  @ParameterizedTest
  @ValueSource(strings = {"PostgreSQL", "H2"})
  void caughtRejectionStoresNothingAndFailsTheCall(String product) throws Exception {
    Replica replica = start(product);
    try (replica) {
      Runnable catching =
          () -> {
            entries.add("debit");
            CurrentLeadership.find().orElseThrow().giveUp("the test ends the lease");
            assertThatThrownBy(() -> entries.add("credit"))
                .hasRootCauseInstanceOf(LeadershipLostException.class);
          };
      for (int i = 0; i < 11; i++) {
        assertThatThrownBy(() -> transfers.locked(catching)).hasStackTraceContaining("closed");
        assertThat(checks.takeEntries()).isEmpty();
      }
      transfers.locked(() -> entries.add("next"));
      assertThat(checks.takeEntries()).containsExactly("next");
    }
  }

  @Test
  void k8_rejectsALockInsideTheTransaction() throws Exception {
    try (Replica replica = start("PostgreSQL")) {
      NamedLock plain = Locks.builder(replica.bean(Incumbent.class), "plain").buildNamed();
      Runnable locking =
          () -> {
            entries.add("1");
            assertThatThrownBy(() -> plain.call(Duration.ofMinutes(1), it -> it))
                .isInstanceOf(RejectedException.class);
            transfers.locked(() -> entries.add("2"));
          };
      assertThatThrownBy(() -> transfers.plain(locking))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("inside a @DSTransactional method");
      assertThat(checks.takeEntries()).isEmpty();

      checks.run(transfers::plain, transfers::locked, entries::add);
    }
  }

  /** Unlike a lock, a shard's leadership outlasts the call, so its commit can be deferred. */
  @Test
  void callerOfAShardCommitsAllOrNothing() throws Exception {
    try (Replica replica = start("PostgreSQL", "incumbent.shards.tenants.count=1")) {
      Shards shards = replica.bean(Shards.class);
      Replica.await(() -> !shards.owned().isEmpty(), "the shard has an owner");
      Consumer<Runnable> inShard =
          work -> {
            try {
              shards.call(0, Executors.callable(work));
            } catch (Exception e) {
              ReflectionUtils.rethrowRuntimeException(e);
            }
          };
      checks.run(
          transfers::plain, work -> transfers.plain(() -> inShard.accept(work)), entries::add);
    }
  }

  @Test
  void explicitFencedTransactionHasCommittedWhenItReturns() throws Exception {
    try (Replica replica = start("PostgreSQL")) {
      JdbcFence fence =
          JdbcFence.of(
              replica.bean(DataSource.class).unwrap(FencedDataSource.class),
              "transfers",
              "database");
      transfers.locked(() -> {
        var lock = CurrentLeadership.find().orElseThrow();
        assertDoesNotThrow(() ->
            fence.transaction(
                lock, it -> it.createStatement().execute("INSERT INTO entry VALUES ('own')")));
        assertThat(checks.takeEntries()).containsExactly("own");
      });
    }
  }

  private static String problems(Replica replica) {
    return String.valueOf(replica.bean(ReplicaStatus.class).details().get("problems"));
  }

  /** The beans of the library's starter, which would otherwise configure every test. */
  static class Database {
    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      DynamicRoutingDataSource routing = new DynamicRoutingDataSource(List.of());
      routing.addDataSource("master", pool);
      return routing;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor dsTransactions() {
      return new DynamicDataSourceAnnotationAdvisor(
          new DynamicLocalTransactionInterceptor(true), DSTransactional.class);
    }
  }

  static class Transfers {
    @DSTransactional
    public void plain(Runnable work) {
      work.run();
    }

    @ClusterLock(name = "transfers", waitFor = "1m")
    @DSTransactional
    public void locked(Runnable work) {
      work.run();
    }
  }
}
