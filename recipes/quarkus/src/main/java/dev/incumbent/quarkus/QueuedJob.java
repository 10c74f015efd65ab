package dev.incumbent.quarkus;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.UnknownOutcome;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method for each row that the {@link JobQueue} bean adds under its name, on any replica.
 *
 * <pre>
 * &#64;QueuedJob(name = "payment-retry")
 * &#64;Transactional
 * void retry(JobRun run) { payments.retry(run.key()); }
 * </pre>
 *
 * <p>Here, the writes commit at most once, because the same transaction removes the row (<a
 * href="{@docRoot}/guarantees.html#Q-2">Q-2</a>). Without a transaction, the row is removed after
 * the method has returned.
 *
 * <p>The method takes a {@link dev.incumbent.jobs.JobRun} or nothing, or a {@code List<JobRun>} for
 * {@link #batchSize}. Several rows run at a time, so it must be thread-safe. Its bean,
 * placeholders, retries, startup and shutdown are as for {@link ClusterJob}.
 *
 * <p><b>The queue's calls</b> join the caller's JTA transaction. Without one, or in an observer
 * after its end, each commits by itself.
 */
@InterceptorBinding
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface QueuedJob {
  /** The name under which rows are enqueued: 1 to 100 of {@code A-Z a-z 0-9 . _ -}. */
  @Nonbinding
  String name();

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

  /** How many of a repeating key's newest overdue runs to make up for: 1 to 1,000. */
  @Nonbinding
  int catchUp() default 1;

  /** How late a run may start before it is missed. Default: no limit. */
  @Nonbinding
  String skipAfter() default "";

  /** See {@link ClusterJob#onUnknownOutcome}. */
  @Nonbinding
  UnknownOutcome onUnknownOutcome() default UnknownOutcome.RUN_AGAIN_IF_SAFE;

  /** With false, none of this replica's queued jobs has fast failover. */
  @Nonbinding
  boolean fastFailover() default true;

  /**
   * The most rows that a transactional method gets in its {@code List<JobRun>}: 1 to 1,000. See
   * {@link dev.incumbent.jobs.Jobs#handleBatches}.
   */
  @Nonbinding
  int batchSize() default 1;
}
