/**
 * What a job's leader does. This package decides how a definition is stored ({@code
 * JobDeployment}), how the job's code is run and given up ({@code JobAttempt}), what is logged
 * ({@code JobReporter}), how a start is recorded and confirmed ({@code JobStepWriter}), how a
 * result is stored when a write fails or its outcome is unknown ({@code JobResultWriter}), and what
 * a worker in another process adds to an attempt ({@code RemoteWorker}, {@code
 * CompletionStatements}).
 *
 * <p>It may use the packages {@code table} and {@code schedule}. It never campaigns.
 *
 * <p>Start with {@link dev.incumbent.jobs.internal.runner.JobRunner}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.runner;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
