package dev.incumbent.examples.external;

import static dev.incumbent.examples.external.ExternalFenceTest.elsewhere;
import static dev.incumbent.examples.external.ExternalFenceTest.unchecked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.examples.external.ShedLockFencing.Fenced;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class ShedLockFencingTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withPropertyValues("spring.sql.init.mode=always")
          .withConfiguration(
              AutoConfigurations.of(
                  DataSourceAutoConfiguration.class,
                  DataSourceInitializationAutoConfiguration.class,
                  DataSourceTransactionManagerAutoConfiguration.class,
                  JdbcTemplateAutoConfiguration.class))
          .withUserConfiguration(Locks.class);

  @Test
  void checksAWriteThatIsFlushedAtTheCommit() {
    application
        .withUserConfiguration(Ordered.class)
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          assertThatThrownBy(() -> jobs.run(() -> jobs.writeAtCommit(1) && overtake(jobs)))
              .isInstanceOf(StaleTokenException.class);
          assertThat(jobs.numbers()).containsExactly(2L);
        });
  }

  @Test
  void aReplicaThatDoesNotGetTheLockClaimsNothing() {
    application
        .withUserConfiguration(Ordered.class)
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          jobs.run(() -> jobs.write(1) && rivalWrites(jobs) && jobs.write(3));
          assertThat(jobs.numbers()).containsExactly(1L, 3L);
        });
  }

  @Test
  void commitsAnOverrunWithoutARival() {
    application
        .withUserConfiguration(Ordered.class)
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          jobs.run(() -> elsewhere(jobs::expireLock) && jobs.write(1));
          assertThat(jobs.numbers()).containsExactly(1L);
        });
  }

  @Test
  void failsIfTheLockDoesNotComeFirst() {
    application
        .withUserConfiguration(Unordered.class)
        .run(context ->
            assertThatThrownBy(() -> context.getBean(Jobs.class).run(() -> true))
                .hasMessageContaining("The task is not locked"));
  }

  private static boolean overtake(Jobs jobs) throws Exception {
    return elsewhere(jobs::expireLock) && rivalWrites(jobs);
  }

  private static boolean rivalWrites(Jobs jobs) throws Exception {
    return elsewhere(() -> {
      jobs.run(() -> jobs.write(2));
      return true;
    });
  }

  @EnableSchedulerLock(defaultLockAtMostFor = "10m", order = 0)
  static class Ordered {}

  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  static class Unordered {}

  @EnableTransactionManagement
  @Import({DataSourceFencing.class, ShedLockFencing.class, Jobs.class})
  static class Locks {
    @Bean
    LockProvider lockProvider(DataSource source) {
      return ShedLockJob.lockProvider(source);
    }
  }

  static class Jobs {
    @Autowired private JdbcTemplate jdbc;

    @SchedulerLock(name = "invoices")
    @Fenced
    @Transactional
    public void run(Callable<Boolean> work) {
      unchecked(work);
    }

    public boolean write(long number) {
      return jdbc.update("INSERT INTO invoice VALUES (?)", number) == 1;
    }

    /** As JPA does. */
    public boolean writeAtCommit(long number) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              write(number);
            }
          });
      return true;
    }

    public boolean expireLock() {
      return jdbc.update("UPDATE shedlock SET lock_until = TIMESTAMP '2000-01-01 00:00:00'") == 1;
    }

    public Iterable<Long> numbers() {
      return jdbc.queryForList("SELECT number FROM invoice ORDER BY number", Long.class);
    }
  }
}
