package dev.incumbent.examples.external;

import dev.incumbent.examples.external.ShedLockFencing.Fenced;
import dev.incumbent.fence.jdbc.FencedDataSource;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
@Profile("shedlock")
@EnableSchedulerLock(defaultLockAtMostFor = "10s", order = 0)
class ShedLockJob {
  private final Invoices invoices;

  ShedLockJob(Invoices invoices) {
    this.invoices = invoices;
  }

  /** Through the fence, a replaced holder could not release the locks that it took in its run. */
  @Bean
  static LockProvider lockProvider(DataSource source) {
    DataSource pool = source instanceof FencedDataSource fenced ? fenced.unfenced() : source;
    return new JdbcTemplateLockProvider(
        JdbcTemplateLockProvider.Configuration.builder()
            .withJdbcTemplate(new JdbcTemplate(pool))
            .usingDbTime()
            .build());
  }

  @Scheduled(fixedDelay = 1000)
  @SchedulerLock(name = "invoices")
  @Fenced
  public void issueInvoice() {
    invoices.issue();
  }
}
