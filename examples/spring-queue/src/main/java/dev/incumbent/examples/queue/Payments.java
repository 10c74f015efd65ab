package dev.incumbent.examples.queue;

import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.spring.QueuedJob;
import java.time.Duration;
import java.time.Instant;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Retries a declined payment a day later, and then sends its receipt. */
// docs begin
@Service
class Payments {
  private final JdbcTemplate jdbc;
  private final JobQueue queue;

  Payments(JdbcTemplate jdbc, JobQueue queue) {
    this.jdbc = jdbc;
    this.queue = queue;
  }

  @Transactional // the payment and its retry commit together
  void declined(String id) {
    jdbc.update("INSERT INTO payment (id, state) VALUES (?, 'declined')", id);
    queue.enqueueOrReplace("payment-retry", id, Instant.now().plus(Duration.ofDays(1)));
  }

  @QueuedJob(name = "payment-retry")
  @Transactional // these writes and the row's removal commit together
  void retry(JobRun run) {
    jdbc.update("UPDATE payment SET state = 'paid' WHERE id = ?", run.key());
    queue.enqueue("receipt", "Payment " + run.key() + " has arrived.");
  }

  @QueuedJob(name = "receipt", maxAttempts = 5) // a receipt may be sent twice
  void sendReceipt(JobRun run) {
    System.out.println(run.payload());
  }
}
// docs end
