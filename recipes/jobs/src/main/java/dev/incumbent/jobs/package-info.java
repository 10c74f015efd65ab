/**
 * Scheduled jobs that run on one replica per instant. Start with {@link dev.incumbent.jobs.Jobs}.
 *
 * <p>The implementation is below {@code internal}:
 *
 * <pre>
 * package   decides
 * polling   when a replica polls and campaigns, and how many jobs it runs
 * problems  which problems the polls report
 * runner    how a job is stored, and how the leader runs, records and reports an attempt
 * queue     what a replica claims and runs of the queued jobs, and their SQL
 * table     the SQL, and its connections
 * schedule  what is due, missed or repeated, without I/O
 * cron      how an expression is rewritten or rejected before it is parsed
 * testing   where a test's tables are
 * </pre>
 */
@NullMarked
package dev.incumbent.jobs;

import org.jspecify.annotations.NullMarked;
