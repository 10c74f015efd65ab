package dev.incumbent.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    properties = {
      "spring.datasource.url=jdbc:h2:mem:payments",
      "incumbent.coordinator=mem:${random.uuid}",
      "incumbent.fenced=false",
      "incumbent.jobs.cron-enabled=false"
    })
class PaymentsTest {
  @Autowired private Payments payments;
  @Autowired private Jobs jobs;

  @Test
  void aDeclinedPaymentIsRetriedAfterADay() {
    // docs begin
    payments.declined("42");
    Instant later = Instant.now().plus(Duration.ofDays(2));

    assertThat(JobTester.runQueued(jobs, "payment-retry", Instant.now())).isEmpty();
    assertThat(JobTester.runQueued(jobs, "payment-retry", later)).hasSize(1);
    assertThat(JobTester.runQueued(jobs, "receipt", later)).hasSize(1);
    // docs end
  }
}
