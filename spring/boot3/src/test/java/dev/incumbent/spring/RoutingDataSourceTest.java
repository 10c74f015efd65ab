package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.internal.Misuses;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spring.internal.datasource.Routers;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.annotation.Transactional;

/** Jobs of an application whose primary data source routes to a database per tenant. */
@Tag("spring")
@Isolated
class RoutingDataSourceTest {
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final String sharedUrl = Replica.memory("shared" + UUID.randomUUID());
  private final String tenantUrl = Replica.memory("tenant" + UUID.randomUUID());
  private final DataSource tenant = new DriverManagerDataSource(tenantUrl);

  @BeforeEach
  void createTable() {
    new JdbcTemplate(tenant).execute("CREATE TABLE bill (id INT)");
  }

  private Replica start(String setting) {
    return Replica.start(
        List.of(Databases.class, Work.class), "a", sharedUrl, "tenant=" + tenantUrl, setting);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theStartAndTheFailedRunNameTheRemedy(boolean tenantHasFenceTable) throws SQLException {
    if (tenantHasFenceTable) {
      FencedDataSource.of(tenant).create();
    }
    try (Replica replica = start("unused=")) {
      assertThat(log.text()).contains("routes to several targets", "Set incumbent.data-source");

      assertThatThrownBy(() -> JobTester.run(replica.bean(Jobs.class), "bill", Instant.EPOCH))
          .hasMessageContaining("incumbent.data-source");
    }
  }

  @Test
  void theRemedyWorks() {
    try (Replica replica = start("incumbent.data-source=shared")) {
      JobTester.run(replica.bean(Jobs.class), "bill", Instant.EPOCH);
      JobTester.run(replica.bean(Jobs.class), "on-default", Instant.EPOCH);

      assertThat(new JdbcTemplate(tenant).queryForList("SELECT id FROM bill")).hasSize(1);
      assertThat(log.text()).doesNotContain("routes to several targets");
    }
  }

  @Test
  void anUnfencedJobCanUseAnotherDatabaseOfAFencedRouter() {
    try (Replica replica = start("incumbent.data-source=routing")) {
      JobTester.run(replica.bean(Jobs.class), "bill-unfenced", Instant.EPOCH);

      assertThat(new JdbcTemplate(tenant).queryForList("SELECT id FROM bill")).hasSize(1);
      assertThat(log.text()).doesNotContain("routes to several targets");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "jdbc:mysql://a/shop, false",
    "jdbc:mysql:replication://a/shop, true",
    "jdbc:shardingsphere:classpath:shop.yaml, true"
  })
  void warnsOfADriverThatRoutes(String url, boolean warns) {
    try (Replica replica = start("incumbent.data-source=shared");
        HikariDataSource unstarted = new HikariDataSource()) {
      unstarted.setJdbcUrl(url);
      Routers.warnOf(replica.bean("shared", DataSource.class), replica.bean(Misuses.class));
      Routers.warnOf(unstarted, replica.bean(Misuses.class));

      assertThat(log.text().contains("routes to several targets")).isEqualTo(warns);
    }
  }

  @Test
  void warnsOfDynamicDatasource() {
    Replica.start(List.of(DynamicDataSourceTest.Database.class), "a", sharedUrl).close();

    assertThat(log.text()).contains("routes to several targets");
  }

  static class Databases {
    @Bean
    DataSource shared(@Value("${spring.datasource.url}") String url) {
      return new DriverManagerDataSource(url);
    }

    @Bean
    @Primary
    DataSource routing(@Qualifier("shared") DataSource shared, @Value("${tenant}") String url) {
      AbstractRoutingDataSource routing =
          new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
              return TENANT.get();
            }
          };
      routing.setDefaultTargetDataSource(shared);
      routing.setTargetDataSources(Map.of("acme", new DriverManagerDataSource(url)));
      return routing;
    }
  }

  static class Work {
    @Autowired JdbcTemplate jdbc;

    @ClusterJob(name = "bill", cron = "-")
    void bill() {
      TENANT.set("acme");
      try {
        jdbc.update("INSERT INTO bill VALUES (1)");
      } finally {
        TENANT.remove();
      }
    }

    @ClusterJob(name = "bill-unfenced", cron = "-")
    @Unfenced
    void billUnfenced() {
      bill();
    }

    @ClusterJob(name = "on-default", cron = "-")
    @Transactional
    void onDefault() {}
  }
}
