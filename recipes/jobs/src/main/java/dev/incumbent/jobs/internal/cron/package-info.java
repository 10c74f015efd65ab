/**
 * The text of a cron expression, before the cron library parses it. This package decides what an
 * {@code H} stands for ({@code HashedFields}), how a range that wraps is split ({@code
 * WrappingRanges}), and what to tell the author of an expression that was written for another tool
 * ({@code CronDialects}).
 *
 * <p>It uses no other package of jobs, and computes no instant.
 *
 * <p>Start with its only caller, {@link dev.incumbent.jobs.CronSchedule}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.cron;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
