package dev.incumbent.spring;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.UnknownOutcome;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method on one replica for each instant of a cron expression, and records the run in the
 * application's database.
 *
 * <pre>
 * &#64;ClusterJob(name = "invoices", cron = "0 0 4 * * *", zone = "Europe/Berlin")
 * &#64;Transactional
 * void invoice(JobRun run) { invoices.createFor(run.scheduledFor()); }
 * </pre>
 *
 * <p>The method belongs to a singleton bean, returns {@code void}, and takes a {@link
 * dev.incumbent.jobs.JobRun} or nothing. With {@code @Transactional}, its writes commit together
 * with the completion record (J-1), and every exception rolls them back, including checked ones.
 * {@link dev.incumbent.jobs.Jobs} has the guarantees, and is a bean.
 *
 * <p>Text attributes may contain {@code ${…}} placeholders. Durations are written as in Spring
 * Boot: {@code 30s}, {@code PT5M}. Calling the method yourself is an ordinary call, not a run.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClusterJob {
  /** Identifies the job across deployments: 1 to 100 of {@code A-Z a-z 0-9 . _ -}. */
  String name();

  /**
   * See {@link dev.incumbent.jobs.CronSchedule}. {@code H} picks a value by the job's name, as in
   * {@code H H(0-5) * * *}. With {@code -}, the job runs only on request.
   */
  String cron();

  /** The schedule's time zone. Default: the JVM's, which must then be the same on all replicas. */
  String zone() default "";

  /** See {@link JobDefinition#adjustForDst}. */
  boolean adjustForDst() default false;

  /** See {@link JobDefinition#catchUp}. */
  int catchUp() default 1;

  /** See {@link JobDefinition#skipAfter}. */
  String skipAfter() default "";

  /** See {@link JobDefinition#maxAttempts}; 0 for its default. */
  int maxAttempts() default 0;

  /** See {@link JobDefinition#backoff}. */
  String backoff() default "";

  /** See {@link JobDefinition#timeout}. */
  String timeout() default "";

  /** See {@link JobDefinition#onUnknownOutcome}. */
  UnknownOutcome onUnknownOutcome() default UnknownOutcome.RUN_AGAIN;

  /** For transactional jobs; see {@link JobDefinition#withoutFastFailover}. */
  boolean fastFailover() default true;

  /**
   * The names of {@link dev.incumbent.fencing.Fence} beans to claim before each attempt, besides
   * the data source's fence. See {@link JobDefinition#alsoFencedBy}.
   */
  String[] fences() default {};
}
