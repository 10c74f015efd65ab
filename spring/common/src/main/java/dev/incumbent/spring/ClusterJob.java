package dev.incumbent.spring;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.UnknownOutcome;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method on a cron schedule, on one replica each time, and records each run in the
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
 * href="{@docRoot}/guarantees.html#J-1">J-1</a>). Any exception rolls back too. The run then gets
 * up to five attempts, unless it has committed rows separately. A job without a transaction gets
 * one, unless it sets {@link #maxAttempts}.
 *
 * <p>The method belongs to a singleton bean, returns {@code void}, and takes a {@link
 * dev.incumbent.jobs.JobRun} or nothing. Calling it yourself is not a run; for that, inject {@link
 * dev.incumbent.jobs.Jobs} and call {@code runNow}. Text attributes take {@code ${…}} placeholders,
 * and durations such as {@code 30s}.
 *
 * <p><b>Contexts (J-8).</b> A child context that shares its parent's {@code Jobs} bean holds and
 * stops only its own methods. After {@code stop()} and {@code start()} on a context, they run again
 * immediately. Spring 7 also stops cached test contexts, but with the test properties they keep
 * their jobs. A bean that a test replaces with {@code @MockitoBean} keeps its jobs, which call the
 * mock without a transaction. With the test properties, so does any other replacement.
 *
 * <p><b>Direct calls.</b> The first one logs a warning, unless the method also has {@link
 * ClusterLock}. The warning needs a proxy, so it misses calls within the bean. A bean without other
 * advice gets a proxy only if it consists of job methods, private fields and private methods
 * without annotations.
 *
 * <p>None is added to a mock, to a bean in a circular reference, or to a class that is final or has
 * a superclass, an interface or a {@code synchronized} method. Neither is one added to a class with
 * instance fields that is nested or contains another class.
 *
 * <p><b>Startup.</b> A job waits until the {@code ContextRefreshedEvent} listeners have returned.
 * The wait counts towards {@link #skipAfter}, and ends with a warning after five minutes. Calling
 * {@code Jobs.runNow} ends it for that job, so startup code can await a run.
 *
 * <p>Jobs that you schedule in code, on the {@code Jobs} bean, do not wait for those listeners.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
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

  /** The schedule's time zone. Default: the one in the job table, or for a new job the JVM's. */
  String zone() default "";

  /** Whether a time that the clocks skip or repeat, such as 02:30, runs once on those days. */
  boolean adjustForDst() default true;

  /** How many of the newest overdue runs to make up for, as after a downtime: 1 to 1,000. */
  int catchUp() default 1;

  /** How late a run may start before it is recorded as missed. Default: no limit. */
  String skipAfter() default "";

  /**
   * How often a run may fail before it is given up. Default: 5 with a transaction, and 1 without;
   * see {@link JobDefinition#maxAttempts}.
   */
  int maxAttempts() default 0;

  /** The delay before the first retry, which then doubles. Default: 10 s. */
  String backoff() default "";

  /** How long an attempt may take before it is interrupted and fails. Default: no limit. */
  String timeout() default "";

  /**
   * Whether a job without a transaction repeats a run that a crash or a shutdown has cut short.
   * Default: only if the job says that repeating is safe.
   */
  UnknownOutcome onUnknownOutcome() default UnknownOutcome.RUN_AGAIN_IF_SAFE;

  /** For transactional jobs; see {@link JobDefinition#withoutFastFailover}. */
  boolean fastFailover() default true;

  /**
   * The names of {@link dev.incumbent.fencing.Fence} beans to claim before each attempt, besides
   * the data source's fence. See {@link JobDefinition#alsoFencedBy}.
   */
  String[] fences() default {};
}
