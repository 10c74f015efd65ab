package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;

/** Which pools the starter enlarges, against a real PostgreSQL. */
@Tag("spring")
@Isolated
class DefaultPoolTest {
  private static PostgresServer server;

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Test
  void aDefaultPoolLeavesTheApplicationTenConnectionsAndRunsFourJobs() throws Exception {
    CountDownLatch resumes = new CountDownLatch(1);
    AtomicInteger running = new AtomicInteger();
    try (Replica replica = Replica.start(List.of(PostgresTest.Jobs.class), "a", server.url())) {
      replica.awaitLeading();
      Jobs jobs = replica.bean(Jobs.class);
      for (int i = 0; i < 6; i++) {
        jobs.schedule(
            JobDefinition.onRequest("job" + i),
            _ -> {
              running.incrementAndGet();
              resumes.await();
            });
        jobs.runNow("job" + i);
      }
      Await.until(() -> running.get() >= 4);
      HikariDataSource pool = replica.bean(HikariDataSource.class);
      List<Connection> taken = new ArrayList<>();
      while (taken.size() < 10) {
        taken.add(pool.getConnection());
      }
      for (Connection connection : taken) {
        connection.close();
      }

      assertThat(running).hasValue(4);
      resumes.countDown();
      assertThat(log.text()).contains("grows from 10 to 15").doesNotContain("pool leaves");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"maximum-pool-size", "maximumPoolSize"})
  void aSizeThatWasSetStaysAndGetsAWarning(String spelling) {
    String size = "spring.datasource.hikari." + spelling + "=10";
    assertUnchanged(Replica.start(List.of(), "a", server.url(), size));
  }

  @Test
  void aPoolThatTheApplicationDeclaresStaysAndGetsAWarning() {
    assertUnchanged(Replica.start(List.of(OwnPool.class), "a", server.url()));
  }

  private void assertUnchanged(Replica replica) {
    try (replica) {
      assertThat(replica.bean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(10);
      assertThat(log.text())
          .contains("leaves the application 5 of 10", "3 for elections and 2 for claims", "to 15");
    }
  }

  static class OwnPool {
    @Bean
    HikariDataSource dataSource() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(server.url());
      pool.setMaximumPoolSize(10);
      return pool;
    }
  }
}
