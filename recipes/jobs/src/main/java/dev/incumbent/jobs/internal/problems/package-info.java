/**
 * The problems that a replica's polls find with a job. This package decides whether the database
 * has lost commits ({@code JobRollback}) or a pause ({@code LostPause}), whether replicas have
 * different time zone data ({@code ZoneMismatch}), and whether an attempt is unusually slow ({@code
 * SlowAttempts}).
 *
 * <p>It may use the packages {@code runner}, {@code table} and {@code schedule}. It only reports:
 * it writes nothing, and changes no run.
 *
 * <p>Start with {@link dev.incumbent.jobs.internal.problems.JobWatch}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.problems;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
