package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spring.stacks.PackagedApplication.Transfers;
import dev.incumbent.spring.stacks.StackChecks;
import jakarta.persistence.EntityManagerFactory;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The data source bean is a proxy whose target MyBatis and transaction managers ask for. */
@Tag("spring")
class TransactionAwareBeanTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private final String url = SCHEMAS.create();
  private final StackChecks checks = new StackChecks(url);

  private Replica start(Class<?> database, String... settings) {
    return Replica.start(List.of(database, Transfers.class, Billing.class), "a", url, settings);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OnlyProxy.class,
        ManagerOnField.class,
        EarlyManagerOnField.class,
        PoolBean.class,
        ManagerOnPoolBean.class,
        FencedTarget.class
      })
  void allWritersShareOneFencedTransaction(Class<?> database) throws Exception {
    check(start(database));
  }

  @Test
  void jobRunsInATestWithoutTheFence() {
    try (Replica replica =
        start(OnlyProxy.class, "incumbent.coordinator=mem:aware", "incumbent.fenced=false")) {
      JobTester.run(replica.bean(Jobs.class), "bill", Instant.EPOCH);
      assertThat(checks.takeEntries()).containsExactly("bill");
    }
  }

  @Test
  void claimsCanGoThroughTheTarget() throws Exception {
    check(start(ManagerOnPoolBean.class, "incumbent.claims-data-source=pool"));
  }

  @Test
  void unforeseenProxyOfABeanIsRejectedWithARemedyThatWorks() throws Exception {
    assertThatThrownBy(() -> start(ProxyFromElsewhere.class))
        .hasStackTraceContaining("Set incumbent.data-source=pool");
    check(start(ProxyFromElsewhere.class, "incumbent.data-source=pool"));
  }

  @Test
  void templateOnAPoolThatIsNoBeanJoinsTheFencedTransaction() {
    try (Replica replica = start(OnlyProxy.class)) {
      Transfers transfers = replica.bean(Transfers.class);
      JdbcTemplate jdbc = new JdbcTemplate(replica.bean(OnlyProxy.class).target);
      Consumer<String> write = it -> jdbc.update("INSERT INTO entry VALUES (?)", it);
      assertThat(checks.run(transfers::plain, transfers::locked, write))
          .isInstanceOf(StaleTokenException.class);

      var inner = new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
      inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
      var other =
          new TransactionTemplate(
              new DataSourceTransactionManager(new DriverManagerDataSource(url)));
      Runnable failing =
          () -> {
            inner.executeWithoutResult(_ -> write.accept("inner"));
            other.executeWithoutResult(_ -> write.accept("beside"));
            write.accept("outer");
            throw new ArithmeticException();
          };
      assertThatThrownBy(() -> transfers.plain(failing)).isInstanceOf(ArithmeticException.class);
      assertThat(checks.takeEntries()).containsExactly("inner");
      assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }
  }

  @Test
  void rejectsJpaOnTheTarget() {
    assertThatThrownBy(() -> start(JpaOnField.class))
        .hasStackTraceContaining("Bean 'direct' can write without the fence");
  }

  @Test
  void templateThatCanBypassTheFenceIsReportedAndStillRollsBack() {
    try (Replica replica =
        Replica.start(List.of(TemplateOnField.class, Transfers.class), "a", url)) {
      assertThat(replica.bean(Incumbent.class).coordinator().problems())
          .anyMatch(it -> it.cause().startsWith("Bean 'direct' can write without the fence"));
      Runnable failing =
          () -> {
            replica.bean(JdbcTemplate.class).update("INSERT INTO entry VALUES ('debit')");
            new JdbcTemplate(replica.bean(DataSource.class))
                .update("INSERT INTO entry VALUES ('credit')");
            throw new ArithmeticException();
          };
      assertThatThrownBy(() -> replica.bean(Transfers.class).locked(failing))
          .isInstanceOf(ArithmeticException.class);
      assertThat(checks.takeEntries()).isEmpty();
    }
  }

  private void check(Replica replica) throws Exception {
    try (replica) {
      assertThat(replica.bean(Incumbent.class).coordinator().problems())
          .noneMatch(it -> it.cause().contains("without the fence"));
      Transfers transfers = replica.bean(Transfers.class);
      JobTester.run(replica.bean(Jobs.class), "bill", Instant.EPOCH);
      assertThat(checks.takeEntries()).containsExactly("bill");

      for (DataSource source : replica.context().getBeansOfType(DataSource.class).values()) {
        Runnable failing =
            () -> {
              new JdbcTemplate(source).update("INSERT INTO entry VALUES ('debit')");
              throw new ArithmeticException();
            };
        assertThatThrownBy(() -> transfers.locked(failing)).isInstanceOf(ArithmeticException.class);
        assertThat(checks.takeEntries()).isEmpty();
      }
      assertThat(checks.run(transfers::plain, transfers::locked, EntryMapper.of(replica)::add))
          .hasRootCauseInstanceOf(StaleTokenException.class);
    }
  }

  static class Billing {
    @Autowired JdbcTemplate jdbc;

    @ClusterJob(name = "bill", cron = "-")
    @Transactional
    void bill() {
      jdbc.update("INSERT INTO entry VALUES ('bill')");
    }
  }

  static class OnlyProxy {
    final DriverManagerDataSource target = new DriverManagerDataSource();

    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      target.setUrl(url);
      return new TransactionAwareDataSourceProxy(target);
    }
  }

  static class ManagerOnField extends OnlyProxy {
    @Bean
    @DependsOn("dataSource")
    DataSourceTransactionManager transactionManager() {
      return new DataSourceTransactionManager(target);
    }
  }

  static class EarlyManagerOnField extends OnlyProxy {
    @Bean
    DataSourceTransactionManager transactionManager() {
      return new DataSourceTransactionManager(target);
    }

    @Bean
    @DependsOn("transactionManager")
    @Override
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      return super.dataSource(url);
    }
  }

  static class TemplateOnField extends OnlyProxy {
    @Bean
    JdbcTemplate direct() {
      return new JdbcTemplate(target);
    }
  }

  static class JpaOnField extends OnlyProxy {
    @Bean
    @DependsOn("dataSource")
    LocalContainerEntityManagerFactoryBean entityManagerFactory() {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(target);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(PersistenceManagedTypes.of());
      return factory;
    }

    @Bean
    JpaTransactionManager direct(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  static class FencedTarget {
    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      return proxy(FencedDataSource.of(new DriverManagerDataSource(url)));
    }
  }

  static class Hikari {
    @Bean
    HikariDataSource pool(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      return pool;
    }
  }

  static class PoolBean extends Hikari {
    @Bean
    @Primary
    DataSource dataSource(HikariDataSource pool) {
      return new TransactionAwareDataSourceProxy(pool);
    }
  }

  static class ManagerOnPoolBean extends PoolBean {
    @Bean
    DataSourceTransactionManager transactionManager(HikariDataSource pool) {
      return new DataSourceTransactionManager(pool);
    }
  }

  static class ProxyFromElsewhere extends Hikari {
    @Bean
    @Primary
    DataSource dataSource(HikariDataSource pool) {
      return proxy(pool);
    }
  }

  private static DataSource proxy(DataSource target) {
    return new TransactionAwareDataSourceProxy(target);
  }
}
