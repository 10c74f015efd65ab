package dev.incumbent.examples.job;

import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.test.FenceAudit;
import java.time.Instant;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    properties = {
      "spring.datasource.url=jdbc:h2:mem:shop",
      "incumbent.coordinator=mem:${random.uuid}",
      "incumbent.jobs.cron-enabled=false",
      "billing.delay=0s"
    })
class BillingTest {
  @Autowired private DataSource database;
  @Autowired private Jobs jobs;

  @Test
  void everyWriteIsFenced() {
    // docs begin
    try (FenceAudit audit = FenceAudit.of(database)) {
      JobTester.run(jobs, "invoices", Instant.parse("2026-01-31T03:00:00Z"));
      audit.assertAllWritesFenced();
    }
    // docs end
  }
}
