package dev.incumbent.examples.micronaut;

import dev.incumbent.election.Leadership;
import dev.incumbent.jobs.JobRun;
import io.micronaut.transaction.annotation.Transactional;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;

/** The application's transactions. Each is fenced by the leadership, job or lock that calls it. */
@Singleton
class Billing {
  private final Heartbeat.Repository heartbeats;
  private final Invoice.Repository invoices;
  private final Payment.Repository payments;
  private final Connection connection;

  Billing(
      Heartbeat.Repository heartbeats,
      Invoice.Repository invoices,
      Payment.Repository payments,
      Connection connection) {
    this.heartbeats = heartbeats;
    this.invoices = invoices;
    this.payments = payments;
    this.connection = connection;
  }

  @Transactional
  void beat(Leadership leadership) {
    heartbeats.save(new Heartbeat(null, leadership.token().value()));
  }

  @Transactional
  void invoice(JobRun run) throws SQLException {
    invoices.save(new Invoice(null, run.scheduledFor().toString()));
    run.complete(connection); // Micronaut's proxy for the current transaction's connection
  }

  /** Returns whether this call paid the order. The caller holds the order's lock. */
  @Transactional
  boolean pay(long orderId) {
    if (payments.existsByOrderId(orderId)) {
      return false;
    }
    payments.save(new Payment(null, orderId));
    return true;
  }
}
