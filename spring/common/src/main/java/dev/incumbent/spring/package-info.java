/**
 * Leader election for Spring Boot applications. Start with {@link ClusterJob} for cron jobs, {@link
 * LeaderOnly} for other methods that one replica runs, {@link ClusterLock} for locks, {@link
 * PerShard} for work that replicas divide, and {@link LeaderLifecycle} for components.
 *
 * <h2>The parts of this package</h2>
 *
 * <p>They share one package so that their helpers can stay package-private. Each entry starts with
 * the class to read first.
 *
 * <ul>
 *   <li><b>Startup:</b> {@link IncumbentAutoConfiguration} creates the beans from {@link
 *       IncumbentProperties} and {@code CandidateProperties}. {@code DeferredCoordinator} connects
 *       at first use. {@code IgnoredAnnotations} warns of annotations that have no effect. Every
 *       finding about the application's setup goes through {@code internal.Misuses}.
 *   <li><b>The database:</b> {@code ApplicationDatabase} chooses the data source, and {@code
 *       FencedDataSourcePostProcessor} fences it, except in {@link Unfenced} methods. {@code
 *       DatabaseSetup}, {@code PoolBudget} and {@code DefaultPool} check and size its pool. {@code
 *       OwnIncumbentSetup} serves an application that connects by itself. {@code
 *       CallerTransaction}, {@code FinishedTransaction} and the package {@code internal.jpa} handle
 *       what a caller already has open. {@code FenceBeans} finds other fences.
 *   <li><b>Elections:</b> {@code LeaderElections} has one {@code ElectionCandidate} per election,
 *       which hosts the state machine {@code CandidateProtocol}. Its {@code ElectionCampaign} holds
 *       each {@code StoppableLeadership}. {@link CampaignSwitch} takes the replica out of service.
 *       Changes are reported by {@link LeadershipStarted}, {@link LeadershipEnded}, {@link
 *       CampaignSwitched} and {@code LeadershipLog}.
 *   <li><b>Leader-only methods:</b> {@code LeaderOnlyPostProcessor} finds each {@code
 *       LeaderOnlyMethod}. {@code LeaderOnlyInterceptor} runs a call, skips it, or throws {@link
 *       NotLeadingException}. {@code PendingAnswer}, {@code RenewalDetector} and {@code
 *       SkippedCalls} handle calls while the leader is unknown or changes, and {@code TickRecords}
 *       their {@code CronTicks}.
 *   <li><b>Tasks:</b> {@code AsyncLineage}, {@code ExecutorLineage} and {@code SchedulerLineage}
 *       let a task remember the work that started it. {@code LeadershipPropagation} optionally
 *       passes the leadership itself.
 *   <li><b>Jobs:</b> {@link ClusterJobAutoConfiguration} reads {@link ClusterJobProperties}. {@code
 *       ClusterJobRegistrar} schedules each {@code ClusterJobMethod}, which runs with {@code
 *       ClusterJobTransaction} and {@code ClusterJobObservation}. {@code ClusterJobLifecycle} holds
 *       jobs at startup and shutdown. {@code TestJobSchema} isolates test contexts.
 *   <li><b>Locks:</b> {@code ClusterLockInterceptor} runs each {@code ClusterLockMethod} under a
 *       lock from {@link ClusterLocks}. {@code LockCounts} counts the calls.
 *   <li><b>Shards:</b> {@link IncumbentShardsAutoConfiguration} reads {@link ShardGroupProperties}.
 *       {@code PerShardPostProcessor} finds each {@code PerShardMethod}, and {@code ShardListeners}
 *       each {@link ShardListener}.
 *   <li><b>Components:</b> {@code BoundComponent} starts and stops one through a {@code
 *       ComponentControl}: {@code KafkaContainerControl} with its {@code RejectedRecordHandler},
 *       {@code ListenerContainerControl} or {@code PollerControl}. {@code
 *       LeaderLifecycleAutoConfiguration} keeps the context from starting it.
 *   <li><b>Failing and hanging work:</b> {@code WorkWatch} reports it from each method's {@code
 *       MethodCalls}. {@code HandOverPolicy} decides when another replica should try failing work,
 *       and {@code SuspensionPolicy} when a blocked replica leaves its work to the others.
 *   <li><b>Actuator:</b> {@link ReplicaStatus}, {@code IncumbentEndpoint}, {@link
 *       ClusterJobsEndpoint}, {@link IncumbentInfoAutoConfiguration} and {@link
 *       IncumbentMetricsAutoConfiguration}. The health indicators are in the packages {@code boot3}
 *       and {@code boot4}.
 * </ul>
 */
@NullMarked
package dev.incumbent.spring;

import org.jspecify.annotations.NullMarked;
