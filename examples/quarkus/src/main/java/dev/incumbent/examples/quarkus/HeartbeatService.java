package dev.incumbent.examples.quarkus;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.FencedDataSource;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import java.time.Duration;

/** A service that runs in one replica at a time. */
@Singleton
class HeartbeatService {
  void start(@Observes StartupEvent event, Incumbent incumbent, FencedDataSource database) {
    incumbent.lead(
        "heartbeat",
        LeadOptions.defaults().fencedBy(database.fence()),
        leadership -> {
          while (!leadership.stopSignal().await(Duration.ofSeconds(1))) {
            beat(leadership.token().value());
          }
        });
  }

  @ActivateRequestContext // Quarkus resolves the tenant only in a request context.
  @Transactional
  void beat(long token) {
    Heartbeat heartbeat = new Heartbeat();
    heartbeat.token = token;
    heartbeat.persist();
  }
}
