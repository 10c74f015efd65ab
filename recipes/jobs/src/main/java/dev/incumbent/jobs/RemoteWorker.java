package dev.incumbent.jobs;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobAttempt.Ending;
import dev.incumbent.jobs.internal.RemoteTask;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The steps that an agent's {@link RemoteTask} adds to an attempt. For local code, it has none. */
record RemoteWorker(Optional<RemoteTask> task) {
  static RemoteWorker of(JobTask task) {
    return new RemoteWorker(task instanceof RemoteTask it ? Optional.of(it) : Optional.empty());
  }

  /** How many leases pass until a dead runner is replaced: an agent first waits for a heartbeat. */
  int leasesToTakeOver() {
    return task.isPresent() ? 2 : 1;
  }

  boolean reserve(Leadership leadership) {
    return task.isEmpty() || task.get().reserve(leadership);
  }

  void start(JobRun run, boolean transactional, Optional<String> schema) {
    if (task.isPresent()) {
      JobTable table = new JobTable(SqlDialect.POSTGRESQL, schema, Optional.empty());
      List<String> sql = CompletionStatements.of(table, run.record(), run.leadership().grant());
      task.get().start(run, transactional ? sql : List.of());
    }
  }

  /** Has no effect on a worker that has reported its end. */
  void cancel(Ending ending) {
    task.ifPresent(it -> it.cancel(ending == Ending.TIMED_OUT));
  }

  boolean isDeclined() {
    return task.isPresent() && task.get().isDeclined();
  }

  static boolean isInterruption(@Nullable Throwable error) {
    return error instanceof RemoteTask.WorkerException it && it.isInterruption();
  }

  static @Nullable Object withoutWrapper(@Nullable Throwable error) {
    return error instanceof RemoteTask.WorkerException ? error.getMessage() : error;
  }

  Optional<String> findLoss() {
    return task.flatMap(RemoteTask::findLoss);
  }

  void release() {
    task.ifPresent(RemoteTask::release);
  }
}
