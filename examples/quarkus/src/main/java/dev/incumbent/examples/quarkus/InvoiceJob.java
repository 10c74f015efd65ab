package dev.incumbent.examples.quarkus;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.quarkus.ClusterJob;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.transaction.Transactional;

/** A job that commits one invoice for each second, across all replicas. */
@ApplicationScoped
class InvoiceJob {
  @ClusterJob(name = "invoices", cron = "* * * * * *", zone = "UTC", catchUp = 1000)
  @Transactional
  void invoice(JobRun run) {
    Invoice invoice = new Invoice();
    invoice.period = run.scheduledFor();
    invoice.persist();
  }
}
