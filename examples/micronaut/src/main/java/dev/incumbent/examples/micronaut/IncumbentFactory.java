package dev.incumbent.examples.micronaut;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.Locks;
import io.micronaut.context.annotation.Factory;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Creates Incumbent's beans. {@link BackgroundWork} closes them. */
@Factory
class IncumbentFactory {
  private final FencedDataSource database;

  IncumbentFactory(DataSource injected) throws SQLException {
    // The injected data source works only inside Micronaut's transactions.
    database = injected.unwrap(FencedDataSource.class);
    database.create();
  }

  /** Keeps two connections for claims, which would otherwise queue behind the requests. */
  @Singleton
  ClaimReservation claims() throws SQLException {
    return database.reserveClaimConnections();
  }

  @Singleton
  Incumbent incumbent() {
    return Incumbent.connect(database.unfenced());
  }

  /** Leaves three connections for the elections, two for claims, and one for everything else. */
  @Singleton
  Jobs jobs(Incumbent incumbent) throws SQLException {
    int spare = database.unwrap(HikariDataSource.class).getMaximumPoolSize() - 6;
    if (spare < 1) {
      throw new IllegalStateException(
          "The pool is too small. Set datasources.default.maximum-pool-size to at least 7.");
    }
    return Jobs.builder(incumbent, database).maxConcurrentRuns(Math.min(10, spare)).build();
  }

  @Singleton
  Locks orders(Incumbent incumbent) {
    return Locks.builder(incumbent, "orders").wide().fencedBy(database.fence()).build();
  }
}
