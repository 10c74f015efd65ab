package dev.incumbent.jobs;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.queue.QueueInspection;
import dev.incumbent.jobs.internal.queue.QueueNames;
import dev.incumbent.jobs.internal.queue.QueueSql;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * Reads and controls the queued jobs in a database, as {@link JobStore} does scheduled ones. It
 * creates nothing, and joins no transaction. Replicas see a change at their next poll.
 *
 * <p>Errors: as for {@link JobStore}. A name that has no row and no handler is {@code NOT_FOUND}.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class QueueStore {
  private final QueueDatabase database;

  QueueStore(JobTableAccess access) {
    database = new QueueDatabase(access, false);
  }

  /** The statements that create the table if it is missing, for a migration. */
  public static List<String> ddl(SqlDialect dialect) {
    return new QueueSql(new JobTable(dialect, Optional.empty(), Optional.empty())).ddl();
  }

  /** Every name that has a row or was handled, by name. Empty if the table does not exist. */
  public List<QueueInfo> list() {
    try {
      return database.onNames(it -> inspect(it).exists() ? it.list() : List.of());
    } catch (SQLException e) {
      if (JobTableAccess.isMissing(e)) {
        return List.of();
      }
      throw JobTableAccess.failure(FailureCode.UNAVAILABLE, "The queue cannot be read", e);
    }
  }

  /**
   * For {@code incumbent doctor}: the table's missing indexes, and the statements that this user
   * cannot run. Empty if the table does not exist.
   */
  @ApiStatus.Internal
  public Optional<List<String>> check() {
    try {
      return database.onNames(
          it -> inspect(it).exists() ? Optional.of(inspect(it).findFaults()) : Optional.empty());
    } catch (SQLException e) {
      throw JobTableAccess.failure(FailureCode.UNAVAILABLE, "The queue cannot be read", e);
    }
  }

  private static QueueInspection inspect(QueueNames names) {
    return new QueueInspection(names.sql(), names.connection());
  }

  /** One name. */
  public QueueInfo get(String job) {
    List<QueueInfo> all = list();
    return all.stream()
        .filter(it -> it.name().equals(JobDefinition.requireName(job)))
        .findFirst()
        .orElseThrow(() ->
            Failure.of(
                    FailureCode.NOT_FOUND,
                    "There is no queued job '%s'. The database has these: %s"
                        .formatted(
                            JobDefinition.requireName(job),
                            all.stream().map(QueueInfo::name).toList()))
                .toException());
  }

  /**
   * The name's failed and unknown rows, by key.
   *
   * @param limit 1 to 10,000
   */
  public List<QueuedRun> failed(String job, int limit) {
    JobOptions.requireRange("limit", limit, 1, QueueInfo.MAX_COUNT);
    var _ = get(job);
    try {
      return database.onNames(it -> it.failed(job, limit)).stream().map(QueuedRun::of).toList();
    } catch (SQLException e) {
      throw JobTableAccess.failure(FailureCode.UNAVAILABLE, "The queue cannot be read", e);
    }
  }

  /**
   * Runs all failed and unknown rows again, each with its idempotency key and all its attempts.
   *
   * @return how many there were
   */
  public int retryFailed(String job) {
    return write(job, it -> it.retry(job, Optional.empty()));
  }

  /**
   * Like {@link #retryFailed} for one key. If that has no failed row, its waiting row becomes due,
   * unless it is a schedule's next instant.
   *
   * @return how many rows have become due
   */
  public int runNow(String job, String key) {
    var _ = JobQueue.id(job, key);
    return write(
        job,
        it -> {
          int failed = it.retry(job, Optional.of(key));
          return failed == 0 && it.advance(job, key) ? 1 : failed;
        });
  }

  /**
   * Deletes the key's failed and unknown rows. Its schedule or its newer run stays.
   *
   * @return how many there were
   */
  public int cancelFailed(String job, String key) {
    var _ = JobQueue.id(job, key);
    return write(job, it -> it.deleteFailed(job, key));
  }

  /** Like {@link JobQueue#cancel}. Returns how many rows it has deleted. */
  public int cancel(String job, String key) {
    var _ = JobQueue.id(job, key);
    return write(job, it -> it.delete(job, key));
  }

  /**
   * Starts no attempt until {@link #resume}. Running attempts continue, and calls still add rows.
   *
   * @return false if the name was paused already
   */
  public boolean pause(String job) {
    return write(
        job,
        it -> {
          it.create(job);
          return it.setPaused(job, true);
        });
  }

  /** Ends a pause. Returns false if the name was not paused. */
  public boolean resume(String job) {
    return write(job, it -> it.setPaused(job, false));
  }

  /**
   * Forgets a retired name, with its pause and its application. A replica that still handles it
   * adds it again.
   *
   * @throws dev.incumbent.error.RejectedException if it still has rows
   */
  public void remove(String job) {
    QueueInfo info = get(job);
    if (info.nextDue().isPresent() || info.running() + info.failed() > 0) {
      throw Failure.of(
              FailureCode.REJECTED,
              "Queued job '" + job + "' still has rows. Let them run, or cancel them first.")
          .toException();
    }
    boolean _ = write(job, it -> it.remove(job));
  }

  private <T> T write(String job, QueueDatabase.Work<QueueNames, T> work) {
    var _ = get(job);
    try {
      return database.onNames(work);
    } catch (SQLException e) {
      throw JobTableAccess.writeFailure(job, !SqlStates.isConnectOrLoginFailure(e), e);
    }
  }
}
