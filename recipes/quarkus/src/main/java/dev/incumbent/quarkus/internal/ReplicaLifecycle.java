package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.testing.TestJobSchema;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Starts and stops Incumbent with the application. Quarkus migrates before {@code Startup}, and
 * closes the pool after {@code Shutdown}. The other beans are looked up late, so that stopping
 * after a failed start creates none of them.
 */
@Singleton
final class ReplicaLifecycle {
  /** Before the scheduler, whose priority is 0. */
  static final int START = -100;

  private static final Logger LOG = System.getLogger("dev.incumbent.quarkus");

  private final TestJobSchema testSchema = new TestJobSchema(LOG);
  private volatile Optional<Jobs> jobs = Optional.empty();
  private volatile Optional<Incumbent> incumbent = Optional.empty();
  private volatile Optional<ClaimReservation> claims = Optional.empty();

  void connect(
      @Observes @Priority(START - 2) Startup event,
      QuarkusSettings settings,
      QuarkusDatabase database,
      AnnotatedMethods validated,
      Provider<Incumbent> incumbents,
      Provider<Jobs> jobBeans,
      Provider<QueueDatabase> queue)
      throws SQLException {
    database.requireFenceWon();
    var _ = database.budget();
    settings
        .names("incumbent\\.shards\\..*")
        .forEach(it -> LOG.log(Level.WARNING, it + " has no effect in Quarkus. Remove it."));
    LeadershipContext.setEnabled(settings.flag("propagate-leadership", false));
    Incumbent connected = incumbents.get();
    incumbent = Optional.of(connected);
    if (database.detectsCrashes()) {
      connected.detectCrashesIn(database.pool());
    }
    if (database.findFenced().isPresent()) {
      jobs = Optional.of(jobBeans.get());
      prepare(database.fenced(), settings.flag("create-tables", true));
    }
    if (validated.usesQueue()) {
      // Otherwise a first call in a transaction would need a second connection.
      queue.get().requireUsable();
    }
  }

  /** Returns the fence of the jobs' own statements. A test without a fence needs one too. */
  FencedDataSource jobFence(QuarkusSettings settings, QuarkusDatabase database) {
    return settings.isUnfencedTest() ? testSchema.fence(database.pool(), false) : database.fenced();
  }

  /** Closes them at the shutdown. */
  void adopt(Jobs created) {
    jobs = Optional.of(created);
    testSchema.adopt(created);
  }

  private void prepare(FencedDataSource fenced, boolean createsTables) {
    try {
      if (createsTables) {
        fenced.create();
      }
      claims = Optional.of(fenced.reserveClaimConnections());
      fenced.findEvictionProblem().ifPresent(it -> LOG.log(Level.WARNING, it));
    } catch (SQLException e) {
      throw new IllegalStateException(
          "The fence cannot be prepared (%s). If this database user cannot create tables, create them with a migration and set incumbent.create-tables=false."
              .formatted(String.valueOf(e.getMessage()).lines().findFirst().orElse("")),
          e);
    }
  }

  /** Jobs start after the application's observers of the start, and so stop before its others. */
  void stopJobs(@Observes @Priority(Integer.MIN_VALUE + 1) Shutdown event) {
    jobs.ifPresent(Jobs::close);
  }

  /** A failed start has no {@code Shutdown}, and in dev mode the JVM outlives it. */
  void stopAfterFailedStart(@Observes @BeforeDestroyed(ApplicationScoped.class) Object event) {
    stop(new Shutdown());
  }

  void stop(@Observes @Priority(Integer.MAX_VALUE) Shutdown event) {
    jobs.ifPresent(Jobs::close);
    incumbent.ifPresent(Incumbent::close);
    claims.ifPresent(ClaimReservation::close);
    testSchema.close();
  }
}
