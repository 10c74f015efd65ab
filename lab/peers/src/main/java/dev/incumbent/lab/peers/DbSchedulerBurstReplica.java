package dev.incumbent.lab.peers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import dev.incumbent.lab.harness.BurstWorkload;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import javax.sql.DataSource;

/**
 * A replica of {@code bench jobs-burst} with db-scheduler, tuned for throughput. Takes the URL and
 * its own number. Replica 0 creates the rows.
 */
public final class DbSchedulerBurstReplica {
  private DbSchedulerBurstReplica() {}

  public static void main(String[] arguments) throws Exception {
    DataSource pool = PeerPool.of(arguments[0]);
    pool.getConnection().close();
    BurstWorkload.serve(workload -> start(pool, workload, arguments[1].equals("0"))::stop);
  }

  private static Scheduler start(DataSource pool, BurstWorkload workload, boolean createsRows) {
    List<RecurringTask<Void>> tasks = workload.jobs().stream().map(job -> task(pool, job)).toList();
    SchedulerBuilder builder =
        createsRows
            ? Scheduler.create(pool).startTasks(tasks)
            : Scheduler.create(pool, List.<Task<?>>copyOf(tasks));
    Scheduler scheduler =
        builder.pollUsingLockAndFetch(1.0, 3.0).pollingInterval(Duration.ofSeconds(1)).build();
    scheduler.start();
    return scheduler;
  }

  private static RecurringTask<Void> task(DataSource pool, BurstWorkload.BurstJob job) {
    return Tasks.recurring(job.name(), Schedules.cron(job.cron(), ZoneOffset.UTC))
        .execute((_, _) -> {
          try (Connection connection = pool.getConnection()) {
            job.run(connection);
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        });
  }
}
