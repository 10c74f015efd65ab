package dev.incumbent.examples.job;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.spring.ClusterJob;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Writes one invoice for each run. The table has no unique key that could hide a duplicate. */
@Component
class Billing {
  private final JdbcTemplate jdbc;
  private final Duration delay;

  Billing(JdbcTemplate jdbc, @Value("${billing.delay}") Duration delay) {
    this.jdbc = jdbc;
    this.delay = delay;
  }

  // docs begin
  @ClusterJob(name = "invoices", cron = "0 0 4 * * *", zone = "Europe/Berlin")
  @Transactional // the invoice and the run's completion commit together
  void invoice(JobRun run) throws InterruptedException {
    jdbc.update("INSERT INTO invoice (period) VALUES (?)", run.scheduledFor().toString());
    System.out.println("attempt " + run.attempt() + " in process " + ProcessHandle.current().pid());
    Thread.sleep(delay.toMillis()); // time for you to kill it
  }
  // docs end
}
