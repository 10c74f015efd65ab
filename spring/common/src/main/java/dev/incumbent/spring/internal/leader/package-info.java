/**
 * Decides when this replica campaigns in an election, when it hands over, and which skipped calls
 * it repeats once it leads.
 *
 * <p>Start with {@code ElectionCandidate}, which hosts the state machine {@code CandidateProtocol}.
 * Its {@code ElectionCampaign} holds each {@code StoppableLeadership}. The parent's {@code
 * LeaderElections} creates the candidates, and its {@code LeaderOnlyInterceptor} asks them about
 * each call.
 *
 * <ul>
 *   <li><b>Declarations:</b> {@code LeaderOnlyMethod} reads a method's annotations, and {@code
 *       CandidateProperties} the replica's priority. {@code ElectionOwners} and {@code
 *       SharedSchedulers} check them at startup.
 *   <li><b>Calls while the leader is unknown or changes:</b> {@code PendingAnswer} and {@code
 *       RenewalDetector} hold a call back. {@code SkippedCalls} repeats it later, and {@code
 *       TickRecords} makes up for {@code CronTicks} that ran nowhere.
 *   <li><b>Failing and hanging work:</b> {@code WorkWatch} reports it from each method's {@code
 *       MethodCalls}. {@code HandOverPolicy} decides when another replica should try, and {@code
 *       SuspensionPolicy} when a blocked replica leaves.
 *   <li><b>Changes of leader:</b> {@code LeadershipEvents} publishes them, and {@code
 *       LeadershipLog} logs them.
 * </ul>
 *
 * <p>It uses the coordinator, Spring's scheduler and the {@code components} that it starts, but no
 * data source. The protocol and the two policies have no clock or thread.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.leader;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
