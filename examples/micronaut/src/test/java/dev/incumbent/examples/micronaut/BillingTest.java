package dev.incumbent.examples.micronaut;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.incumbent.error.RejectedException;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.Locks;
import dev.incumbent.test.FenceAudit;
import io.micronaut.http.HttpStatus;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.micronaut.transaction.TransactionOperations;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MicronautTest(transactional = false) // a lock cannot be taken in the test's own transaction
@Timeout(120)
class BillingTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  @Inject DataSource database;
  @Inject Jobs jobs;
  @Inject Locks orders;
  @Inject OrderController controller;
  @Inject Heartbeat.Repository heartbeats;
  @Inject Payment.Repository payments;
  @Inject Reminder.Repository reminders;
  @Inject TransactionOperations<Connection> transactions;

  @Inject
  @Named("reports")
  TransactionOperations<Connection> reports;

  @Test
  void fencesTheServiceTheJobAndTheLock() throws Exception {
    try (FenceAudit audit = FenceAudit.of(database)) {
      long before = heartbeats.count();
      JobTester.run(jobs, "invoices", Instant.parse("2026-01-31T03:00:00Z"));
      assertEquals(HttpStatus.CREATED, controller.pay(1));
      assertEquals(HttpStatus.OK, controller.pay(1));
      while (heartbeats.count() < before + 2) { // the first may have begun before the audit
        Thread.sleep(100);
      }

      audit.assertAllWritesFenced();
    }
  }

  @Test
  void fencesARepositoryWithoutATransaction() throws Exception {
    try (FenceAudit audit = FenceAudit.of(database)) {
      orders.call(2, WAIT, lock -> payments.save(new Payment(null, 2)));

      audit.assertAllWritesFenced();
    }
  }

  @Test
  void fencesTheScheduledMethod() throws Exception {
    try (FenceAudit audit = FenceAudit.of(database)) {
      long before = reminders.count();
      while (reminders.count() < before + 2) {
        Thread.sleep(100);
      }

      audit.assertAllWritesFenced();
    }
  }

  @Test
  void readsASecondDatabaseUnderALock() throws Exception {
    assertEquals(true, orders.call(5, WAIT, lock -> readReports()));
  }

  private boolean readReports() {
    return reports.executeRead(status -> {
      try (Statement statement = status.getConnection().createStatement()) {
        return statement.execute("SELECT 1");
      }
    });
  }

  @Test
  void jobsLeaveConnectionsForARequest() throws Exception {
    Semaphore started = new Semaphore(0);
    CountDownLatch end = new CountDownLatch(1);
    try {
      for (int i = 0; i < 10; i++) {
        jobs.scheduleTransactional(
            JobDefinition.onRequest("slow-" + i),
            (run, connection) -> {
              started.release();
              end.await();
            });
        jobs.runNow("slow-" + i);
      }
      started.acquire(4);

      assertFalse(started.tryAcquire(3, TimeUnit.SECONDS), "a fifth job has started");
      assertEquals(HttpStatus.CREATED, controller.pay(6));
    } finally {
      end.countDown();
    }
  }

  @Test
  void hasReservedTheClaimsConnections() {
    assertThrows(IllegalStateException.class, jobs.dataSource()::reserveClaimConnections);
  }

  @Test
  void theAuditFindsAPaymentWithoutItsLock() {
    try (FenceAudit audit = FenceAudit.of(database)) {
      payments.save(new Payment(null, 3));

      AssertionError failure = assertThrows(AssertionError.class, audit::assertAllWritesFenced);
      assertTrue(failure.getMessage().contains("payment"), failure.getMessage());
    }
  }

  @Test
  void rejectsALockInsideATransaction() {
    RejectedException failure =
        assertThrows(
            RejectedException.class, () -> transactions.executeWrite(status -> controller.pay(4)));

    assertTrue(failure.getMessage().contains("inside a transaction"), failure.getMessage());
    assertFalse(payments.existsByOrderId(4));
  }
}
