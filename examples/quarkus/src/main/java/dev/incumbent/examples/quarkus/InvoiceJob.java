package dev.incumbent.examples.quarkus;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.Jobs;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneOffset;

/** A job that commits one invoice for each second, across all replicas. */
@Singleton
class InvoiceJob {
  private final FencedDataSource database;

  InvoiceJob(FencedDataSource database) {
    this.database = database;
  }

  void start(@Observes StartupEvent event, Jobs jobs) {
    jobs.scheduleWithOwnTransaction(
        JobDefinition.of("invoices", "* * * * * *", ZoneOffset.UTC).catchUp(1000), this::invoice);
  }

  @ActivateRequestContext
  @Transactional(rollbackOn = Exception.class) // By default, a checked exception commits.
  void invoice(JobRun run) throws SQLException {
    Invoice invoice = new Invoice();
    invoice.period = run.scheduledFor();
    invoice.persist();
    try (Connection connection = database.getConnection()) {
      run.complete(connection); // commits together with the invoice
    }
  }
}
