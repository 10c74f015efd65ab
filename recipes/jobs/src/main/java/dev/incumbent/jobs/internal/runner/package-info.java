/**
 * What a job's leader writes before and after the job's code. This package decides how a start is
 * recorded and confirmed ({@code JobStepWriter}), how a result is stored when a write fails or its
 * outcome is unknown ({@code JobResultWriter}), and what a worker in another process adds to an
 * attempt ({@code RemoteWorker}, {@code CompletionStatements}).
 *
 * <p>It may use the packages {@code table} and {@code schedule}. It starts no thread, and never
 * campaigns.
 *
 * <p>Start with its only caller, {@link dev.incumbent.jobs.JobRunner}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.runner;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
