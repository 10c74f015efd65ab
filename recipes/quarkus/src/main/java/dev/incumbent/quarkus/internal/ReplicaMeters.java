package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.jobs.JobMetrics;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.micrometer.IncumbentMetrics;
import dev.incumbent.micrometer.LockMetrics;
import dev.incumbent.micrometer.RefusedWrites;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

/**
 * Publishes the meters. Quarkus binds {@code MeterBinder} beans before it migrates, so those that
 * need the database are bound at the start instead, before any campaign.
 */
@Singleton
final class ReplicaMeters {
  @Produces
  @Singleton
  LockMetrics lockMetrics() {
    return new LockMetrics();
  }

  @Produces
  @Singleton
  RefusedWrites refusedWrites() {
    return new RefusedWrites();
  }

  void bind(
      @Observes @Priority(ReplicaLifecycle.START - 1) Startup event,
      Instance<MeterRegistry> registry,
      Incumbent incumbent,
      QuarkusDatabase database,
      Provider<Jobs> jobs) {
    if (registry.isResolvable()) {
      new IncumbentMetrics(incumbent).bindTo(registry.get());
      database.findFenced().ifPresent(_ -> new JobMetrics(jobs.get()).bindTo(registry.get()));
    }
  }
}
