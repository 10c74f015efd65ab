package dev.incumbent.quarkus;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.UnknownOutcome;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method on a cron schedule, on one replica each time, and records each run in the
 * application's database. Use it instead of {@code @Scheduled}.
 *
 * <pre>
 * &#64;ClusterJob(name = "invoices", cron = "0 0 4 * * *", zone = "Europe/Berlin")
 * &#64;Transactional
 * void invoice(JobRun run) { invoices.createFor(run.scheduledFor()); }
 * </pre>
 *
 * <p>Here, if the replica crashes at 04:01, its invoices roll back and another replica repeats the
 * run. They commit at most once, because the same transaction marks the run as complete (<a
 * href="{@docRoot}/guarantees.html#J-1">J-1</a>). Any exception rolls back too, even a checked one.
 * The run then gets up to five attempts, unless it has committed rows separately. A job without a
 * transaction gets one, unless it sets {@link #maxAttempts}.
 *
 * <p>The method returns {@code void}, takes a {@link dev.incumbent.jobs.JobRun} or nothing, and is
 * not private or static. Each attempt has its own request context. Calling the method yourself is
 * not a run, and is not fenced; inject {@link dev.incumbent.jobs.Jobs} and call {@code runNow}.
 */
@Documented
@InterceptorBinding
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface ClusterJob {
  /** Identifies the job across deployments: 1 to 100 of {@code A-Z a-z 0-9 . _ -}. */
  @Nonbinding
  String name();

  /**
   * See {@link dev.incumbent.jobs.CronSchedule}; it is not the Quartz syntax of {@code @Scheduled}.
   * That numbers the weekdays differently, so an expression with six fields must name them, as in
   * {@code MON-FRI}. With {@code -}, the job runs only on request.
   */
  @Nonbinding
  String cron();

  /** The schedule's time zone. Default: the one in the job table, or for a new job the JVM's. */
  @Nonbinding
  String zone() default "";

  /** Whether a time that the clocks skip or repeat, such as 02:30, runs once on those days. */
  @Nonbinding
  boolean adjustForDst() default true;

  /** How many of the newest overdue runs to make up for, as after a downtime: 1 to 1,000. */
  @Nonbinding
  int catchUp() default 1;

  /** How late a run may start before it is recorded as missed. Default: no limit. */
  @Nonbinding
  String skipAfter() default "";

  /**
   * How often a run may fail before it is given up. Default: 5 with a transaction, and 1 without;
   * see {@link JobDefinition#maxAttempts}.
   */
  @Nonbinding
  int maxAttempts() default 0;

  /** The delay before the first retry, which then doubles. Default: 10 s. */
  @Nonbinding
  String backoff() default "";

  /** How long an attempt may take before it is interrupted and fails. Default: no limit. */
  @Nonbinding
  String timeout() default "";

  /**
   * Whether a job without a transaction repeats a run that a crash or a shutdown has cut short.
   * Default: only if the job says that repeating is safe.
   */
  @Nonbinding
  UnknownOutcome onUnknownOutcome() default UnknownOutcome.RUN_AGAIN_IF_SAFE;

  /** For transactional jobs; see {@link JobDefinition#withoutFastFailover}. */
  @Nonbinding
  boolean fastFailover() default true;

  /**
   * The {@code @Named} {@link dev.incumbent.fencing.Fence} beans to claim before each attempt,
   * besides the data source's fence.
   */
  @Nonbinding
  String[] fences() default {};
}
