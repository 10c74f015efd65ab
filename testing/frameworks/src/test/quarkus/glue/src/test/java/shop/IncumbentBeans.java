package shop;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates Incumbent's beans, and closes them while Hibernate and the pool still work. */
@Singleton
final class IncumbentBeans {
  @Produces
  @Singleton
  @Typed(FencedDataSource.class) // Otherwise it would compete with the pool as a DataSource.
  FencedDataSource database(DataSource pool) throws SQLException {
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    return database;
  }

  /** Keeps two connections for claims, which would otherwise queue behind the requests. */
  @Produces
  @Singleton
  @Startup
  ClaimReservation claims(FencedDataSource database) throws SQLException {
    return database.reserveClaimConnections();
  }

  @Produces
  @Singleton
  Incumbent incumbent(DataSource pool) {
    return Incumbent.connect(pool);
  }

  @Produces
  @Singleton
  Jobs jobs(
      Incumbent incumbent,
      FencedDataSource database,
      @ConfigProperty(name = "example.cron-enabled", defaultValue = "true") boolean cronEnabled) {
    return Jobs.builder(incumbent, database).cronEnabled(cronEnabled).build();
  }

  void stop(
      @Observes ShutdownEvent event, Jobs jobs, Incumbent incumbent, ClaimReservation claims) {
    jobs.close(); // lets a run finish
    incumbent.close();
    claims.close();
  }

  /** A failed start has no {@code ShutdownEvent}, and in dev mode the JVM outlives it. */
  void stopAfterFailedStart(
      @Observes @BeforeDestroyed(ApplicationScoped.class) Object event,
      Jobs jobs,
      Incumbent incumbent,
      ClaimReservation claims) {
    jobs.close();
    incumbent.close();
    claims.close();
  }
}
