/**
 * Queued jobs. {@code QueuePlan} decides what becomes of a row, and {@code
 * QueueDispatcher} what a replica claims; both are pure, and run in the simulation. Start at {@code
 * QueueCalls} for a caller's side, and at {@code QueueWorker} for a handler's.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.queue;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
