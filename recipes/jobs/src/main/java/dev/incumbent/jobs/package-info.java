/**
 * Scheduled jobs that run on one replica per instant. Start with {@link dev.incumbent.jobs.Jobs}.
 *
 * <p>{@code JobPlan} decides what is due, without I/O. {@code JobScheduler} polls the table and
 * campaigns, {@code JobRunner} runs one attempt as the leader, and {@code JobTable} has the SQL.
 */
@NullMarked
package dev.incumbent.jobs;

import org.jspecify.annotations.NullMarked;
