package dev.incumbent.lab.peers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import dev.incumbent.lab.harness.JobWorkload;
import java.time.Duration;
import java.time.ZoneOffset;
import javax.sql.DataSource;

/**
 * A replica of {@code bench jobs} with db-scheduler. With the third argument {@code tuned}, it
 * polls as often as Incumbent, and regards a run as dead after about Incumbent's TTL.
 */
public final class DbSchedulerReplica {
  private static final int MISSED_HEARTBEATS = 5;

  private DbSchedulerReplica() {}

  public static void main(String[] arguments) throws Exception {
    JobWorkload workload = JobWorkload.of(arguments);
    DataSource pool = PeerPool.of(workload.url());
    SchedulerBuilder builder =
        Scheduler.create(pool)
            .startTasks(workload.jobs().stream().map(job -> task(pool, job)).toList());
    if (arguments.length > 2 && arguments[2].equals("tuned")) {
      builder
          .pollingInterval(Duration.ofSeconds(1))
          .heartbeatInterval(Duration.ofSeconds(1))
          .missedHeartbeatsLimit(MISSED_HEARTBEATS);
    }
    Scheduler scheduler = builder.build();
    scheduler.start();
    JobWorkload.serve(scheduler::stop);
  }

  /** A revived run has the time of its revival, so the instant is derived from that time. */
  private static RecurringTask<Void> task(DataSource pool, JobWorkload.Job job) {
    return Tasks.recurring(job.name(), Schedules.cron(job.cron(), ZoneOffset.UTC))
        .execute((_, context) ->
            JobWorkload.run(pool, job, job.instantAt(context.getExecution().executionTime)));
  }
}
