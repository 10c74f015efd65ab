package dev.incumbent.examples.batch;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.spring.ClusterJob;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.ExitStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.StepExecution;
import org.springframework.stereotype.Component;

/**
 * Starts a Batch job once a night. Each attempt continues after the last committed chunk.
 *
 * <p>It is written for Spring Batch 6. With version 5, change the imports, and replace {@code
 * JobOperator.start} with {@code JobLauncher.run}.
 *
 * <p>Batch's tables and your own must be in the fenced {@code DataSource}. With Boot 4, use {@code
 * spring-boot-starter-batch-jdbc}. The launcher must be synchronous, as by default, and only this
 * job may start it: set {@code spring.batch.job.enabled=false}. Steps must run on the job's thread,
 * or on one of Spring's executor beans. The method needs {@code maxAttempts} and no {@code
 * Transactional}, and the readers must save their position.
 *
 * <p>An execution that Batch has marked {@code UNKNOWN} needs an operator.
 */
@Component
class BatchLauncher {
  private final JobOperator operator;
  private final JobRepository repository;
  private final Job job;

  BatchLauncher(JobOperator operator, JobRepository repository, Job job) {
    this.operator = operator;
    this.repository = repository;
    this.job = job;
  }

  /** Not {@code @Transactional}: Spring Batch commits each chunk itself. */
  @ClusterJob(name = "billing", cron = "0 0 4 * * *", maxAttempts = 5)
  void launch(JobRun run) throws Exception {
    // The key is the same in all attempts, so they restart one job instance.
    JobParameters parameters =
        new JobParametersBuilder().addString("run", run.idempotencyKey()).toJobParameters();
    JobExecution last = repository.getLastJobExecution(job.getName(), parameters);
    if (last != null && last.getStatus() == BatchStatus.COMPLETED) {
      return; // The previous attempt finished, but could not record that.
    }
    if (last != null && last.isRunning()) {
      markFailed(last);
    }
    JobExecution result = operator.start(job, parameters);
    if (result.getStatus() != BatchStatus.COMPLETED) {
      throw new IllegalStateException(
          "The Batch job ended as " + result.getStatus() + ": " + result.getAllFailureExceptions());
    }
  }

  /** Safe even if its thread is alive: this attempt has claimed the fence, so it cannot commit. */
  private void markFailed(JobExecution execution) {
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    for (StepExecution step : execution.getStepExecutions()) {
      if (step.getStatus().isRunning()) {
        step.setStatus(BatchStatus.FAILED);
        step.setExitStatus(ExitStatus.FAILED);
        step.setEndTime(now);
        repository.update(step);
      }
    }
    execution.setStatus(BatchStatus.FAILED);
    execution.setExitStatus(ExitStatus.FAILED);
    execution.setEndTime(now);
    repository.update(execution);
  }
}
