/**
 * Decides how a {@code @ClusterJob} or {@code @QueuedJob} method becomes a job, and what surrounds
 * each run. When a run is due, retried or recorded is decided in the module {@code recipes/jobs}.
 *
 * <p>Start with {@code ClusterJobRegistrar}, which schedules each {@code ClusterJobMethod}. That
 * validates the declaration, and runs the method with {@code ClusterJobObservation} for traces and
 * the MDC, and {@code ClusterJobTransaction} for the completion record. {@code ClusterJobLifecycle}
 * holds jobs back at startup and shutdown. {@code HiddenJobs} finds jobs that would never be
 * scheduled, and {@code ClusterJobProxies} reveals direct calls. {@code ClusterJobsEndpoint} is the
 * Actuator endpoint, and {@code TestJobSchema} isolates test contexts. {@code
 * SpringQueueTransactions} finds the transaction that a call of the queue joins.
 *
 * <p>It reads and writes the job tables only through {@code Jobs}, which the parent's {@code
 * ClusterJobAutoConfiguration} builds from {@code ClusterJobProperties}. It may use {@code
 * datasource}, {@code jpa} and {@code leader}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.jobs;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
