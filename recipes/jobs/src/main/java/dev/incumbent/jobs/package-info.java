/**
 * Scheduled jobs that run on one replica per instant. Start with {@link dev.incumbent.jobs.Jobs}.
 *
 * <p>Besides the API, this package has the classes that need the private side of its types. {@code
 * JobPlan} decides what is due, missed or retried, without I/O. {@code JobDeployment} stores a
 * definition, and {@code JobControl} an operator's change. {@code JobRunner} runs one attempt as
 * the leader, on the thread of a {@code JobAttempt}, and {@code JobReporter} logs it. The rest is
 * below {@code internal}:
 *
 * <pre>
 * package   decides
 * polling   when a replica polls and campaigns, and how many jobs it runs
 * problems  which problems the polls report
 * runner    how the leader records an attempt's start and result
 * table     the SQL, and its connections
 * schedule  which instants a job's stored state still owes
 * cron      how an expression is rewritten or rejected before it is parsed
 * </pre>
 *
 * <p>{@code SecondaryDelay} decides how long a secondary waits. If replicas disagree on a schedule,
 * {@code ScheduleWriteBack} and {@code JobDeployment} decide which one is stored.
 */
@NullMarked
package dev.incumbent.jobs;

import org.jspecify.annotations.NullMarked;
