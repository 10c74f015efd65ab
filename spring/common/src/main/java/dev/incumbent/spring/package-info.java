/**
 * Leader election for Spring Boot applications. Start with {@link ClusterJob} for cron jobs, {@link
 * LeaderOnly} for other methods that one replica runs, {@link ClusterLock} for locks, {@link
 * PerShard} for work that replicas divide, and {@link LeaderLifecycle} for components.
 *
 * <h2>Where the code is</h2>
 *
 * <p>This package has what applications use, and the auto-configurations that create the beans. To
 * read the code, start with {@link IncumbentAutoConfiguration}. The rest is in {@code internal},
 * which has what all features share, and in one package per feature below it:
 *
 * <pre>
 * package     decides
 * leader      what LeaderOnly means in Spring; its rules are in dev.incumbent.internal.leader
 * jobs        how a ClusterJob method is scheduled and run
 * locks       which lock keys are reported as unreliable; what Actuator shows of locks
 * shards      how a PerShard method and a ShardListener are called
 * components  how a LeaderLifecycle's container or poller starts, stops and is fenced
 * tasks       what an asynchronous task inherits from the work that started it
 * datasource  which data source is fenced, and how its pool is sized and shared
 * jpa         what happens to a transaction or session that the caller has open
 * </pre>
 *
 * <p>A few internal classes are here, because they need package-private members of the public
 * types:
 *
 * <ul>
 *   <li>{@code LeaderElections} owns the engine. It starts the engine with the context, binds the
 *       components, and orders the shutdown.
 *   <li>{@code LeaderOnlyPostProcessor} finds the {@link LeaderOnly}, {@link ClusterLock} and
 *       {@link Unfenced} methods, and orders their advice.
 *   <li>{@code LeaderOnlyInterceptor} passes each call to the engine.
 *   <li>{@code ClusterLockInterceptor} runs each {@code ClusterLockMethod}, which validates the
 *       annotation and evaluates its key. {@link ClusterLocks} configures the lock, and rejects a
 *       call inside a transaction.
 *   <li>{@code IncumbentEndpoint} is the Actuator endpoint of the {@link CampaignSwitch}.
 * </ul>
 *
 * <p>{@link ReplicaStatus} decides what the health and info endpoints show. The health indicators
 * are in the packages {@code boot3} and {@code boot4}.
 */
@NullMarked
package dev.incumbent.spring;

import org.jspecify.annotations.NullMarked;
