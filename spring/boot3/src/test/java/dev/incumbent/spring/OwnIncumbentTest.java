package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.error.StaleTokenException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.UUID;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application that declares an {@link Incumbent} bean, and no {@code incumbent.coordinator}. */
class OwnIncumbentTest {
  private final DataSource pool =
      new DriverManagerDataSource(Replica.memory("own" + UUID.randomUUID()));

  private static ApplicationContextRunner application(DataSource source) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
        .withBean(Incumbent.class, () -> Incumbent.connect("mem:" + UUID.randomUUID()))
        .withBean(DataSource.class, () -> source)
        .withBean(Relay.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_rejectsTheWriteOfAReplacedLeader(boolean hasOwnOptions) {
    new JdbcTemplate(pool).execute("CREATE TABLE entry (id INT)");
    var application = application(pool);
    (hasOwnOptions ? application.withBean(LeadOptions.class, LeadOptions::defaults) : application)
        .run(context -> {
          assertThat(write(context, "DELETE FROM entry")).isZero();

          // As a successor's claim does.
          new JdbcTemplate(pool).update("UPDATE incumbent_fence SET token = token + 1");

          assertThatThrownBy(() -> write(context, "INSERT INTO entry VALUES (1)"))
              .isInstanceOf(StaleTokenException.class);
        });
  }

  private static int write(ApplicationContext context, String sql) {
    Replica.await(
        () -> context.getBean(LeaderElections.class).findLeadership("relay").isPresent(), "leads");
    return context.getBean(Relay.class).write(context.getBean(DataSource.class), sql);
  }

  @Test
  void electionsInTheFencedBeanUseItsPool() {
    application(pool)
        .run(it ->
            assertThat(ApplicationPool.unfenced(it.getBean(DataSource.class))).isSameAs(pool));
  }

  @Test
  void thePropertyTurnsTheFenceOff() {
    application(pool)
        .withPropertyValues("incumbent.fenced=false")
        .run(context -> assertThat(context.getBean(DataSource.class)).isSameAs(pool));
  }

  @Test
  void leavesAnUnsupportedDatabaseAsItIs() {
    DataSource oracle = (DataSource) asOracle(pool);
    application(oracle)
        .run(context -> {
          assertThat(context.getBean(DataSource.class)).isSameAs(oracle);
          assertThat(write(context, "CREATE TABLE entry (id INT)")).isZero();
        });
  }

  private static Object asOracle(Object target) {
    ProxyFactory proxy = new ProxyFactory(target);
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              Object result = call.proceed();
              if (result instanceof Connection || result instanceof DatabaseMetaData) {
                return asOracle(result);
              }
              return call.getMethod().getName().equals("getDatabaseProductName")
                  ? "Oracle"
                  : result;
            });
    return proxy.getProxy();
  }

  static class Relay {
    @LeaderOnly("relay")
    public int write(DataSource source, String sql) {
      return new JdbcTemplate(source).update(sql);
    }
  }
}
