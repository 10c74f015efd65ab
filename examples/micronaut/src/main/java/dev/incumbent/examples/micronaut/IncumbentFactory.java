package dev.incumbent.examples.micronaut;

import dev.incumbent.Incumbent;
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

  @Singleton
  Incumbent incumbent() {
    return Incumbent.connect(database);
  }

  @Singleton
  Jobs jobs(Incumbent incumbent) {
    return Jobs.builder(incumbent, database).build();
  }

  @Singleton
  Locks orders(Incumbent incumbent) {
    return Locks.builder(incumbent, "orders").wide().fencedBy(database.fence()).build();
  }
}
