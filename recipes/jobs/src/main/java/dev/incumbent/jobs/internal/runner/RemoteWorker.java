package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.RemoteTask;
import dev.incumbent.jobs.internal.table.JobTable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The steps that an agent's {@link RemoteTask} adds to an attempt. For local code, it has none. */
public record RemoteWorker(Optional<RemoteTask> task) {
  public static RemoteWorker of(JobTask task) {
    return new RemoteWorker(task instanceof RemoteTask it ? Optional.of(it) : Optional.empty());
  }

  /** How many leases pass until a dead runner is replaced: an agent first waits for a heartbeat. */
  public int leasesToTakeOver() {
    return task.isPresent() ? 2 : 1;
  }

  public boolean reserve(Leadership leadership) {
    return task.isEmpty() || task.get().reserve(leadership);
  }

  public void start(JobRun run, RunRecord started, boolean transactional, Optional<String> schema) {
    if (task.isPresent()) {
      JobTable table = new JobTable(SqlDialect.POSTGRESQL, schema, Optional.empty());
      List<String> sql = CompletionStatements.of(table, started, run.leadership().grant());
      task.get().start(run, transactional ? sql : List.of());
    }
  }

  /** Has no effect on a worker that has reported its end. */
  public void cancel(boolean timedOut) {
    task.ifPresent(it -> it.cancel(timedOut));
  }

  /** A worker gets its attempt before the local thread starts, which only waits for it. */
  Optional<Boolean> findDeclined() {
    return task.map(RemoteTask::isDeclined);
  }

  Optional<Boolean> findStoppedAtSignal() {
    return task.map(RemoteTask::hasStoppedAtSignal);
  }

  public static boolean isInterruption(@Nullable Throwable error) {
    return error instanceof RemoteTask.WorkerException it && it.isInterruption();
  }

  public static @Nullable Object withoutWrapper(@Nullable Throwable error) {
    return error instanceof RemoteTask.WorkerException ? error.getMessage() : error;
  }

  public Optional<String> findLoss() {
    return task.flatMap(RemoteTask::findLoss);
  }

  public void release() {
    task.ifPresent(RemoteTask::release);
  }
}
