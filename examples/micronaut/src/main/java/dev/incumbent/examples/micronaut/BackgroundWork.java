package dev.incumbent.examples.micronaut;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import io.micronaut.context.event.ShutdownEvent;
import io.micronaut.context.event.StartupEvent;
import io.micronaut.runtime.event.annotation.EventListener;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.ZoneOffset;

/** Starts the service and the job, and stops them while the beans that they use still work. */
@Singleton
class BackgroundWork {
  private final Incumbent incumbent;
  private final Jobs jobs;
  private final ClaimReservation claims;
  private final Billing billing;

  BackgroundWork(Incumbent incumbent, Jobs jobs, ClaimReservation claims, Billing billing) {
    this.incumbent = incumbent;
    this.jobs = jobs;
    this.claims = claims;
    this.billing = billing;
  }

  @EventListener
  void start(StartupEvent event) {
    incumbent.lead(
        "heartbeat",
        LeadOptions.defaults().fencedBy(jobs.dataSource().fence()),
        leadership -> {
          while (!leadership.stopSignal().await(Duration.ofSeconds(1))) {
            billing.beat(leadership);
          }
        });
    jobs.scheduleWithOwnTransaction(
        JobDefinition.of("invoices", "* * * * * *", ZoneOffset.UTC).catchUp(1000),
        billing::invoice);
  }

  @EventListener
  void stop(ShutdownEvent event) {
    jobs.close(); // lets a run finish
    incumbent.close(); // releases the leaderships
    claims.close();
  }
}
