/**
 * Decides which leaderships a thread's work is checked against (S-3): those that it runs under, and
 * those of the work that started it.
 *
 * <p>Start with {@code LeadershipScope}, which runs work under leaderships, and keeps them in a
 * stack of {@code LeadershipFrame}s. A task remembers that stack as its {@code Lineage}. Until it
 * has run, it is a {@code Submission} in each leadership's {@code StartedTasks}, which an orderly
 * end awaits. {@code LineageScope} holds a thread's lineage and hands it down to a thread for one
 * task, and {@code ParallelStreams} guesses that of a pool's thread. The exceptions are {@code
 * FenceOptOut}, {@code CommitCallbacks} and {@code BeanCreation}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.election.internal.lineage;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
