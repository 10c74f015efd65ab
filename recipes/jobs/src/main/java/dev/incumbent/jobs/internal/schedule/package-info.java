/**
 * A job's stored state, as immutable values. This package decides which instants are closed or
 * skipped ({@code JobCursor}), which schedule applies to an instant after a change ({@code
 * ScheduleChanges}, {@code JobTimeline}) or a disagreement between replicas ({@code
 * ScheduleConflict}), and how these values are encoded in the table's columns ({@code JobCodec}).
 *
 * <p>It may use only the public values of jobs, and has no clock, thread or I/O. {@code JobPlan}
 * decides from these values what is due, {@code RepeatRule} whether an attempt is repeated, {@code
 * SecondaryDelay} how long a secondary waits, and {@code ScheduleWriteBack} when a replica stores
 * its schedule again.
 *
 * <p>Start with {@link dev.incumbent.jobs.internal.schedule.JobRow}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.schedule;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
