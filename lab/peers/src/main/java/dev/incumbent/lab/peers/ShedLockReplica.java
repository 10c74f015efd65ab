package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.JobWorkload;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;

/** A replica of {@code bench jobs} with Spring's scheduler and ShedLock. */
public final class ShedLockReplica {
  /**
   * ShedLock has no default. Its README holds the lock of a 15-minute job for at least and at most
   * 14 minutes; this is about the same share of the period.
   */
  private static final Duration LOCK = Duration.ofSeconds(JobWorkload.PERIOD_SECONDS * 14 / 15);

  private static final int SHUTDOWN_SECONDS = 20;

  private ShedLockReplica() {}

  public static void main(String[] arguments) throws Exception {
    JobWorkload workload = JobWorkload.of(arguments);
    DataSource pool = PeerPool.of(workload.url());
    LockingTaskExecutor locks =
        new DefaultLockingTaskExecutor(
            new JdbcTemplateLockProvider(
                JdbcTemplateLockProvider.Configuration.builder()
                    .withJdbcTemplate(new JdbcTemplate(pool))
                    .usingDbTime()
                    .build()));
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setPoolSize(JobWorkload.THREADS);
    scheduler.setWaitForTasksToCompleteOnShutdown(true);
    scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    scheduler.setAwaitTerminationSeconds(SHUTDOWN_SECONDS);
    scheduler.initialize();
    for (JobWorkload.Job job : workload.jobs()) {
      // Spring does not pass the scheduled instant to a task, and may start it a little early.
      Runnable work =
          () -> JobWorkload.run(pool, job, job.instantAt(Instant.now().plusMillis(100)));
      var _ =
          scheduler.schedule(
              () ->
                  locks.executeWithLock(
                      work, new LockConfiguration(Instant.now(), job.name(), LOCK, LOCK)),
              new CronTrigger(job.cron(), ZoneOffset.UTC));
    }
    JobWorkload.serve(scheduler::shutdown);
  }
}
