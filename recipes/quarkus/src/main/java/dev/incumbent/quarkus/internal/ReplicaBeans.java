package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.queue.QueueTransactions;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import io.quarkus.arc.DefaultBean;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The beans that an application can inject. Only {@code Incumbent} and {@code JobQueue} give way to
 * the application's own. A second fence is an ambiguity that fails the build, instead of a fence
 * that nothing claims.
 */
@Singleton
final class ReplicaBeans {
  @Produces
  @Singleton
  @DefaultBean
  Incumbent incumbent(QuarkusSettings settings, QuarkusDatabase database) throws SQLException {
    if (!settings.isInDataSource()) {
      return Incumbent.connect(settings.coordinator(), settings.client());
    }
    DataSource pool = database.pool();
    return database.schema().isPresent() && isPostgres(pool)
        ? Incumbent.connect(pool, settings.client(), database.schema().get())
        : Incumbent.connect(pool, settings.client());
  }

  /** Elsewhere the election tables are in the database that the URL names. */
  private static boolean isPostgres(DataSource pool) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    }
  }

  @Produces
  @Singleton
  @Typed(FencedDataSource.class) // Otherwise it would compete with the pool as a DataSource.
  FencedDataSource fenced(QuarkusDatabase database) {
    return database.fenced();
  }

  @Produces
  @Singleton
  LeadOptions leadOptions(QuarkusSettings settings, QuarkusDatabase database) {
    return settings.leadOptions(database.fences(List.of()));
  }

  @Produces
  @Singleton
  Jobs jobs(
      Incumbent incumbent,
      QuarkusSettings settings,
      QuarkusDatabase database,
      ReplicaLifecycle lifecycle) {
    FencedDataSource fenced = lifecycle.jobFence(settings, database);
    Jobs jobs =
        settings
            .configure(Jobs.builder(incumbent, fenced).maxConcurrentRuns(database.budget()))
            .build();
    lifecycle.adopt(jobs);
    joinJta(jobs.queueDatabase(), database);
    if (!settings.campaigns()) {
      var _ = jobs.drain();
    }
    return jobs;
  }

  /** A service that only enqueues needs no fence. */
  @Produces
  @Singleton
  QueueDatabase queueDatabase(
      QuarkusSettings settings, QuarkusDatabase database, Provider<Jobs> jobs) {
    if (database.findFenced().isPresent() || settings.isUnfencedTest()) {
      return jobs.get().queueDatabase();
    }
    var access = new JobTableAccess(database.pool(), database.schema(), Optional.empty());
    QueueDatabase queue = new QueueDatabase(access, settings.flag("create-tables", true));
    joinJta(queue, database);
    return queue;
  }

  @Produces
  @Singleton
  @DefaultBean
  JobQueue queue(QueueDatabase database) {
    return JobQueue.of(database);
  }

  private static void joinJta(QueueDatabase queue, QuarkusDatabase database) {
    DataSource pool = database.pool();
    queue.joinThrough(() -> {
      if (JtaSuspension.hasOpenTransaction(pool) && FencedPool.ignoresTransactions(pool)) {
        throw new IllegalStateException(JobMethods.NO_TRANSACTIONS);
      }
      return QueueTransactions.jta(queue.callers()).join();
    });
  }
}
