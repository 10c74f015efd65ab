/**
 * The engine of {@code @LeaderOnly}, which Spring and Quarkus share. It decides when a replica
 * campaigns, whether a call runs or is skipped, which skipped calls a new leader repeats, when
 * failures hand an election over, and which problems are reported. It uses only {@code Incumbent}
 * and the API, and knows no annotation, bean or transaction.
 *
 * <p>A framework describes each method as a {@code LeaderOnlyMethod} and each intercepted call as a
 * {@code LeaderCall}, and implements {@code LeaderFramework}, which leads to its scheduler and its
 * events. A rule that holds in both frameworks belongs here, and its test in {@code
 * LeaderOnlyContract}.
 *
 * <p>Start with {@code LeaderEngine} for the start and the shutdown, and with {@code CallDispatch}
 * for one call.
 *
 * <pre>
 * question                                   class
 * when does this replica join or leave?      CandidateProtocol, which ElectionCandidate performs
 * what happens in one candidacy?             ElectionCampaign, StoppableLeadership
 * how long does a first call wait?           PendingAnswer, RenewalDetector
 * which calls are repeated?                  SkippedCalls; for cron, TickRecords and CronTicks
 * when does a failing leader hand over?      HandOverPolicy
 * what is reported as failing or hung?       WorkWatch, MethodCalls, SuspensionPolicy
 * does another application use the name?     ElectionOwners
 * what do the properties mean?               CandidateSettings
 * </pre>
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.internal.leader;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
