package dev.incumbent.examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.test.FenceAudit;
import dev.incumbent.test.TestCoordinator;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

@QuarkusTest
class FencingTest {
  @Inject FencedDataSource database;
  @Inject TestCoordinator coordinator;
  @Inject Incumbent incumbent;
  @Inject LeadOptions fenced;
  @Inject Jobs jobs;
  @Inject Orders orders;
  @Inject Accounts accounts;

  @Test
  void fencesTheWritesOfTheServiceTheJobAndTheLock() throws Exception {
    Instant instant = Instant.parse("2027-01-31T03:00:00Z");
    try (FenceAudit audit = FenceAudit.of(database)) {
      audit.awaitWrites(1, Duration.ofMinutes(1)); // a heartbeat
      JobTester.run(jobs, "invoices", instant);
      assertThat(orders.pay(1)).isEqualTo("paid");
      assertThat(orders.pay(1)).isEqualTo("already paid");

      audit.assertAllWritesFenced();
    }
    assertThat(Invoice.count("period", instant)).isEqualTo(1);
    assertThat(Payment.count("orderId", 1L)).isEqualTo(1);
  }

  @Test
  void auditReportsAWriteOutsideTheLock() {
    try (FenceAudit audit = FenceAudit.of(database)) {
      QuarkusTransaction.requiringNew().run(() -> new Payment().persist());

      assertThatThrownBy(audit::assertAllWritesFenced)
          .hasMessageContainingAll("insert into Payment", "was not fenced");
    }
  }

  /**
   * The entity has its id already, so the flush at the commit is the only statement. The election
   * has no other writer, because the first rejected write ends the leadership.
   */
  @Test
  void rejectsAPausedLeadersWriteThatIsFlushedAtTheCommit() {
    Candidacy candidacy = incumbent.lead("paused", fenced, it -> it.stopSignal().await());
    Leadership paused = coordinator.awaitLeadership("paused");
    Heartbeat late = new Heartbeat();
    Callable<Object> write =
        Executors.callable(() -> QuarkusTransaction.requiringNew().run(late::persist));
    Runnable wake = coordinator.pause("paused");
    try {
      assertThatThrownBy(() -> CurrentLeadership.call(paused, write))
          .hasStackTraceContaining("StaleTokenException");
    } finally {
      wake.run();
      candidacy.close();
    }
    assertThat(Heartbeat.count("id", late.id)).isZero();
  }

  @Test
  void readsUnderTheLockWhatWasCommittedSinceTheRequestsFirstRead() throws Exception {
    QuarkusTransaction.requiringNew().run(() -> new Account().persist());
    assertThat(balance()).isZero();
    QuarkusTransaction.requiringNew().run(() -> Account.update("balance = 10"));
    assertThat(balance()).as("in the request's session").isZero();
    assertThat(QuarkusTransaction.requiringNew().call(FencingTest::balance)).isEqualTo(10);

    assertThat(accounts.deposit(0, 1)).isEqualTo(11);
    assertThat(balance()).as("in the request's session, after the lock").isEqualTo(11);
  }

  private static long balance() {
    return Account.<Account>findById(0L).balance;
  }

  @Test
  void reservesTheClaimConnectionsAtStartup() {
    assertThatThrownBy(database::reserveClaimConnections).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void rejectsALockInsideATransaction() {
    assertThatThrownBy(() -> QuarkusTransaction.requiringNew().call(() -> orders.pay(3)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("inside a transaction");
    assertThat(Payment.count("orderId", 3L)).isZero();
  }
}
