/**
 * One replica's polls and campaigns. This package decides when the replica reads the table,
 * campaigns, stands by or withdraws ({@code JobDispatcher}), how it backs off from a slow database
 * ({@code JobLoad}), and how many jobs run at a time ({@code RunSlots}). {@code JobScheduler} and
 * {@code JobCandidate} perform these decisions, and shut the jobs down.
 *
 * <p>It may use the packages {@code problems}, {@code runner}, {@code table} and {@code schedule}.
 * Safety does not depend on it: it passes each leadership to {@code JobRunner}, which reads the
 * job's row again.
 *
 * <p>Start with {@link dev.incumbent.jobs.internal.polling.JobScheduler}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.polling;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
