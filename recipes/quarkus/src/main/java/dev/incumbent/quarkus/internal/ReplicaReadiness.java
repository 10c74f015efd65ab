package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.internal.LockNames;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.Locale;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * Reports readiness as the Spring Boot starter reports health, without a query. A standby is ready.
 * There is no liveness check, because a restart does not end the coordinator's outage.
 */
@Singleton
@Readiness
final class ReplicaReadiness implements HealthCheck {
  @Inject Provider<Incumbent> incumbent;
  @Inject QuarkusSettings settings;
  @Inject LeaderMethods leaders;

  @Override
  public HealthCheckResponse call() {
    Coordinator coordinator = incumbent.get().coordinator();
    CoordinatorHealth health = coordinator.health();
    boolean isConnected = health.state() == CoordinatorHealth.State.AVAILABLE;
    boolean isReady =
        isConnected
            ? health.canLead()
            : !settings.isInDataSource() && !settings.flag("down-on-outage", false);
    HealthCheckResponseBuilder response = HealthCheckResponse.named("incumbent").status(isReady);
    response.withData("coordinator", health.state().name().toLowerCase(Locale.ROOT));
    if (!health.why().isEmpty()) {
      response.withData("why", health.why());
    }
    leaders
        .engine
        .candidates()
        .forEach((name, it) -> response.withData("election " + name, it.role(isConnected)));
    LockNames.fold(coordinator.problems())
        .forEach(it -> response.withData(it.kind().label() + " " + it.name(), it.cause()));
    return response.build();
  }
}
