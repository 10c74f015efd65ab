package dev.incumbent.jobs.internal.queue;

import dev.incumbent.internal.RecentSuccesses;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.runner.JobAttempt;
import dev.incumbent.jobs.internal.runner.JobDeployment;
import dev.incumbent.jobs.internal.runner.JobRunner;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One name's code on this replica, and what has become of its attempts.
 *
 * <p>Threads: thread-safe.
 */
public final class QueueHandler {
  /** A name stops on a replica that has left so many of its threads behind. */
  static final int MAX_HUNG_THREADS = 30;

  final JobDefinition job;
  final QueuePlan plan;
  final int batchSize;
  final JobTask task;
  final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
  final RecentSuccesses successes = new RecentSuccesses();
  final List<JobAttempt> hung = new CopyOnWriteArrayList<>();

  /** The name is this application's (J-9). Never cleared, even if another takes it over. */
  volatile boolean isAdmitted;

  /**
   * @param job the runner's copy, which knows whether it is transactional
   */
  public QueueHandler(JobDefinition job, int batchSize, JobTask task) {
    if (job.schedule().isPresent() || !job.options().fences().isEmpty()) {
      throw new IllegalArgumentException(
          "Queued job '%s' %s."
              .formatted(
                  job.name(),
                  job.schedule().isPresent()
                      ? "has a schedule. Define it with JobDefinition.onRequest, and give each key its schedule with JobQueue.repeat"
                      : "has further fences, but its attempts share a token, so such a fence could not tell them apart. Remove alsoFencedBy"));
    }
    JobRunner.requireConsistent(job);
    this.job = job;
    this.plan = new QueuePlan(job.options());
    this.batchSize = batchSize;
    this.task = Objects.requireNonNull(task, "task");
  }

  public JobDefinition job() {
    return job;
  }

  String name() {
    return job.name();
  }

  boolean isTransactional() {
    return plan.options().repeats().transactional();
  }

  /** Whether nothing of an attempt takes effect unless it commits under the fence. */
  boolean allowsFastFailover() {
    return isTransactional() && plan.options().fastFailover();
  }

  int hungThreads() {
    hung.removeIf(it -> !it.isAlive());
    return hung.size();
  }

  /** Stores the name with this application, unless it is another's. */
  boolean admit(QueueNames table, JobSettings settings) throws SQLException {
    String own = settings.application();
    while (true) {
      table.create(name());
      QueueNames.NameRow row = table.poll().names().get(name());
      String stored = row == null ? "" : row.application();
      boolean isOthers = !own.isEmpty() && !stored.isEmpty() && !stored.equals(own);
      if (isOthers && !isAdmitted && !settings.predecessors().contains(stored)) {
        throw JobDeployment.belongsToAnother(name(), stored, own);
      } else if (own.isEmpty()
          || own.equals(stored)
          || (isOthers && isAdmitted)
          || table.replaceApplication(name(), stored, own)) {
        isAdmitted = true;
        return true;
      }
    }
  }
}
