package dev.incumbent.kit.coordinator;

import dev.incumbent.kit.Defect;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ways in which the in-memory coordinator can break a rule, and the checks that detect each.
 */
enum CoordinatorDefect implements Defect {
  NONE,
  REUSES_A_TOKEN_AFTER_A_CLEAN_END(
      "s1_tokensGrowThroughEveryCleanEnd",
      "s1_tokensGrowThroughARestart",
      "s1_noTokenIsSharedByRacingCandidates",
      "s5_revocationOfAnOlderTokenDoesNothing",
      "observers_seeEachLeadershipInOrder",
      "operators_raiseTheFloor",
      "operators_removeAnElectionInWhichNobodyStands"),
  REUSES_A_TOKEN_AFTER_A_CRASH("s1_tokensGrowThroughACrash"),
  RESETS_ITS_COUNTER_ON_RESTART("s1_tokensGrowThroughARestart"),
  COUNTS_TO_FIVE(
      "s1_noTokenIsSharedByRacingCandidates",
      "operators_raiseTheFloor",
      "s1_floorIsRaisedAboveARefusingFence"),
  READS_THE_TOKEN_FROM_THE_COUNTER(
      "s6_tokenIsTheHoldersForGood",
      "s1_tokensGrowThroughEveryCleanEnd",
      "s1_tokensGrowThroughACrash",
      "s1_tokensGrowThroughARestart",
      "s1_noTokenIsSharedByRacingCandidates",
      "s5_doesNotCampaignBeforeItsWorkHasReturned",
      "s5_revocationOfAnOlderTokenDoesNothing",
      "c1_historyHasOneEndForEachGrant",
      "observers_seeEachLeadershipInOrder",
      "s4_fencesPredecessorsBeforeTheWork",
      "operators_forgetAPredecessor"),
  EXPIRES_TOO_EARLY(
      "s2_nextLeadershipBeginsWhenTheLastIsNoLongerValid",
      "s7_tellsJeopardyAndTakesItBack",
      "s5_waitsForAWordOfJeopardyBeforeItReleases"),
  NEVER_EXPIRES(
      "l1_crashedLeaderIsReplaced",
      "l1_crashedLeaderIsReplacedByCallersThatDoNotWait",
      "s1_tokensGrowThroughACrash",
      "s2_nextLeadershipBeginsWhenTheLastIsNoLongerValid",
      "s4_nobodyLeadsPastAPredecessorsFence",
      "s4_fencesPredecessorsBeforeTheWork",
      "s4_noWorkBeginsBeforeAPredecessorIsFenced",
      "operators_retireTheFenceOfAPredecessor",
      "operators_forgetAPredecessor",
      "delay_keepsOthersWaitingAfterACrash"),
  STAYS_VALID(
      "s7_expiresByItselfWhileTheWorkIsStuck",
      "s7_tellsTheWorkThatItIsLost",
      "s2_nextLeadershipBeginsWhenTheLastIsNoLongerValid",
      "s5_doesNotCampaignBeforeItsWorkHasReturned",
      "s5_drainOverrunReleasesNothing",
      "s10_withoutAQuorumNoLeadershipOutlivesItsLease",
      "c1_oneEndWhenTheLeadershipIsLost"),
  REVIVES("s7_expiresByItselfWhileTheWorkIsStuck", "s5_doesNotCampaignBeforeItsWorkHasReturned"),
  OMITS_THE_SIGNAL_AFTER_A_RETURN("c2_stopSignalReachesWhatReturnedWorkLeftRunning"),
  OMITS_THE_SIGNAL_AFTER_A_FAILURE("c2_stopSignalReachesWhatFailedWorkLeftRunning"),
  NEVER_SIGNALS_A_LOSS(
      "s7_tellsTheWorkThatItIsLost",
      "s5_doesNotCampaignBeforeItsWorkHasReturned",
      "c1_oneEndWhenTheLeadershipIsLost"),
  DOES_NOT_RENEW_DURING_WORK(
      "s7_isRenewedWhileTheWorkIsStuck",
      "s5_drainOverrunReleasesNothing",
      "s7_tellsJeopardyAndTakesItBack",
      "s5_waitsForAWordOfJeopardyBeforeItReleases",
      "c2_isRenewedWhileAHealthCheckHangs",
      "l1_silenceEndsAFencedLeadershipBeforeItsLease"),
  CLAIMS_THE_FIRST_FENCE_ONLY("s4_claimsEveryFenceBeforeTheWork"),
  IGNORES_REJECTED_CLAIMS(
      "s4_noWorkBeginsUnderAFenceThatRefuses", "s1_floorIsRaisedAboveARefusingFence"),
  IGNORES_FAILED_CLAIMS("s4_noWorkBeginsUnderAFenceThatThrows"),
  RELEASES_NO_FAILED_CLAIM("s4_releasesEachClaimOnceAfterItsLeadership"),
  RELEASES_FENCES_BEFORE_THE_WORK("s4_releasesEachClaimOnceAfterItsLeadership"),
  FORGETS_PREDECESSORS(
      "s4_nobodyLeadsPastAPredecessorsFence",
      "s4_fencesPredecessorsBeforeTheWork",
      "s4_noWorkBeginsBeforeAPredecessorIsFenced",
      "operators_retireTheFenceOfAPredecessor",
      "operators_forgetAPredecessor"),
  GRANTS_AGAIN_WHILE_MANY_WAIT("s2_workOfTwoLeadersNeverOverlaps"),
  RELEASES_AT_THE_SIGNAL(
      "s5_releasesOnlyAfterTheWorkHasReturned",
      "s5_releasesOnlyAfterTheStageHasCompleted",
      "s5_releasesOnlyAfterTheCallsHaveReturned",
      "s5_drainOverrunReleasesNothing",
      "s5_waitsForAWordOfJeopardyBeforeItReleases"),
  DOES_NOT_AWAIT_STAGES("s5_releasesOnlyAfterTheStageHasCompleted"),
  DOES_NOT_AWAIT_CALLS("s5_releasesOnlyAfterTheCallsHaveReturned"),
  RELEASES_AT_THE_OVERRUN("s5_drainOverrunReleasesNothing"),
  CAMPAIGNS_BEFORE_THE_WORK_RETURNS(
      "s5_doesNotCampaignBeforeItsWorkHasReturned", "s5_drainOverrunReleasesNothing"),
  ENDS_LEASES_ONLY_FOR_A_WAITER(
      "l1_crashedLeaderIsReplacedByCallersThatDoNotWait",
      "l1_revokedLeadershipOfACrashedLeaderEndsWithoutACandidate"),
  REVOKES_WITHOUT_WAITING("s5_revokedLeadershipStopsBeforeTheNext"),
  REVOKES_WHATEVER_THE_TOKEN("s5_revocationOfAnOlderTokenDoesNothing"),
  IGNORES_THE_NAMED_SUCCESSOR("l4_handOverWaitsForTheWorkAndForNoTimer"),
  HANDS_OVER_BY_A_TIMER(
      "l4_handOverWaitsForTheWorkAndForNoTimer",
      "l4_successorThatLeftIsPassedOver",
      "l4_operatorsHandOverIsTheHolders",
      "l4_scheduledHandOverComesWhenItIsDue",
      "queue_preferredCandidateTakesOver",
      "operators_aPreferenceWaitsWhileTheElectionIsPaused"),
  WAITS_FOR_AN_ABSENT_SUCCESSOR("l4_successorThatLeftIsPassedOver"),
  FORGETS_REQUESTED_HAND_OVERS(
      "l4_operatorsHandOverIsTheHolders",
      "queue_preferredCandidateTakesOver",
      "operators_aPreferenceWaitsWhileTheElectionIsPaused"),
  OMITS_ENDED_AFTER_A_RETURN(
      "c1_oneEndWhenTheWorkReturns",
      "c1_throwingEndIsToldOnce",
      "c2_noLockIsHeldWhileTheEndIsTold",
      "c3_stuckEndHurtsNobodyElse"),
  OMITS_ENDED_AFTER_A_THROW("c1_oneEndWhenTheWorkThrows", "c3_throwingWorkHurtsNobodyElse"),
  CALLS_ENDED_TWICE_ON_CLOSE("c1_oneEndWhenTheCandidacyIsClosed", "c1_oneEndWhenTheClientIsClosed"),
  OMITS_ENDED_WHEN_THE_CLIENT_CLOSES("c1_oneEndWhenTheClientIsClosed"),
  OMITS_ENDED_AFTER_A_LOSS("c1_oneEndWhenTheLeadershipIsLost"),
  RETRIES_ENDED_IF_IT_THROWS("c1_throwingEndIsToldOnce"),
  STOPS_FOR_AN_UNKNOWN_SUCCESSOR("c1_unknownSuccessorEndsTheLeadershipOnceOrNotAtAll"),
  FORGETS_RESIGNATIONS("c1_historyHasOneEndForEachGrant"),
  LOCKS_THE_WORK(
      "c2_noLockIsHeldWhileTheWorkRuns",
      "c2_stopSignalQueuesBehindNoCallback",
      "c3_stuckWorkHurtsNobodyElse",
      "c3_throwingWorkHurtsNobodyElse",
      "s5_revocationOfAnOlderTokenDoesNothing",
      "s10_nothingChangesWithoutAQuorum",
      "c1_historyHasOneEndForEachGrant"),
  LOCKS_THE_END("c2_noLockIsHeldWhileTheEndIsTold", "c3_stuckEndHurtsNobodyElse"),
  LOCKS_THE_CLAIM("c2_noLockIsHeldWhileAFenceIsClaimed"),
  LOCKS_THE_OBSERVER("c2_noLockIsHeldWhileAnObserverIsTold"),
  WAITS_FOR_ITSELF("c2_workMayCloseItsOwnCandidacy"),
  SIGNALS_BEHIND_CALLBACKS("c2_stopSignalQueuesBehindNoCallback"),
  RUNS_ALL_WORK_ON_ONE_THREAD(
      "c3_stuckWorkHurtsNobodyElse",
      "c2_stopSignalQueuesBehindNoCallback",
      "c3_stuckEndHurtsNobodyElse",
      "c3_throwingWorkHurtsNobodyElse"),
  LETS_AN_ERROR_END_THE_CLIENT("c3_throwingWorkHurtsNobodyElse"),
  CALLS_ENDED_ON_THE_PROTOCOL_THREAD(
      "c3_stuckEndHurtsNobodyElse", "c2_noLockIsHeldWhileTheEndIsTold"),
  INTERRUPTS("c4_neverInterruptsTheWork"),
  IGNORES_PRIORITIES("queue_grantsTheHigherPriorityFirst"),
  WAITS_ALTHOUGH_ONLY_IF_VACANT("queue_grantsOnlyIfVacantAtOnceOrNever"),
  ACCEPTS_A_DUPLICATE_CANDIDACY("queue_refusesASecondCandidacyInTheSamePlace"),
  KEEPS_DEPARTED_CANDIDATES(
      "queue_forgetsACandidateThatLeaves",
      "l4_successorThatLeftIsPassedOver",
      "health_anUnhealthyCandidateDoesNotStand"),
  HIDES_METADATA("reads_showTheHolderAndItsMetadata", "reads_showUpdatedMetadata"),
  SWAPS_EVENTS("observers_seeEachLeadershipInOrder"),
  NOTIFIES_CLOSED_OBSERVERS("observers_seeEachLeadershipInOrder"),
  ACCEPTS_ANY_LIMIT("bounds_areRefusedWithTheirRange"),
  ANSWERS_FOR_UNKNOWN_ELECTIONS("operators_areToldWhatIsNotThere"),
  APPLIES_A_RETRIED_WRITE_TWICE("s9_changesThroughABrokenWireTakeEffectOnce"),
  GRANTS_WITHOUT_A_QUORUM(
      "s10_nothingChangesWithoutAQuorum", "s10_withoutAQuorumNoLeadershipOutlivesItsLease"),
  RENEWS_WITHOUT_A_QUORUM("s10_withoutAQuorumNoLeadershipOutlivesItsLease"),
  OMITS_ON_SAFE("s7_tellsJeopardyAndTakesItBack"),
  DOES_NOT_AWAIT_JEOPARDY_CALLBACKS("s5_waitsForAWordOfJeopardyBeforeItReleases"),
  KEEPS_AN_UNHEALTHY_LEADER("health_anUnhealthyLeaderYields"),
  LETS_UNHEALTHY_CANDIDATES_CAMPAIGN("health_anUnhealthyCandidateDoesNotStand"),
  DOES_NOT_RENEW_DURING_HEALTH_CHECKS("c2_isRenewedWhileAHealthCheckHangs"),
  IGNORES_PREFERENCES(
      "queue_preferredCandidateTakesOver", "operators_aPreferenceWaitsWhileTheElectionIsPaused"),
  HANDS_OVER_WHILE_PAUSED(
      "operators_pauseAndResumeAnElection", "operators_aPreferenceWaitsWhileTheElectionIsPaused"),
  IGNORES_TENURES("queue_tenureEndsForTheNextThatWaits"),
  HANDS_OVER_TOO_EARLY("l4_scheduledHandOverComesWhenItIsDue"),
  KEEPS_SCHEDULED_HAND_OVERS("l4_scheduledHandOverEndsWithItsLeadership"),
  ACCEPTS_A_HAND_OVER_FROM_A_STANDBY("l4_nothingIsHandedOverByWhoDoesNotLead"),
  IGNORES_LOCK_DELAYS("delay_keepsOthersWaitingAfterACrash"),
  DELAYS_AFTER_CLEAN_ENDS("delay_noneAfterACleanEnd"),
  KEEPS_OLD_METADATA("reads_showUpdatedMetadata"),
  OMITS_UPDATE_EVENTS("observers_areToldOfMetadata"),
  IGNORES_THE_PAGE_CURSOR("reads_pageThroughTheElections"),
  GRANTS_WHILE_PAUSED("operators_pauseAndResumeAnElection"),
  IGNORES_CONFIRMED_DEATHS("operators_confirmADeathThatEndsTheLeadership"),
  RAISES_NO_FLOOR("operators_raiseTheFloor"),
  ACCEPTS_ANY_FLOOR("operators_useUpTheTokensByForceOnly"),
  KEEPS_RETIRED_FENCES("operators_retireTheFenceOfAPredecessor"),
  KEEPS_FORGOTTEN_PREDECESSORS("operators_forgetAPredecessor"),
  RECORDS_NO_OPERATOR_ACTIONS("operators_actsAreNoted"),
  ACCEPTS_REMOVAL_OF_AN_ACTIVE_ELECTION("operators_removeAnElectionInWhichNobodyStands"),
  KEEPS_REMOVED_ELECTIONS("operators_removeAnElectionInWhichNobodyStands"),
  SKIPS_FENCING_ACTIONS(
      "s4_fencesPredecessorsBeforeTheWork", "s4_noWorkBeginsBeforeAPredecessorIsFenced"),
  FENCES_THE_WRONG_GRANT("s4_fencesPredecessorsBeforeTheWork"),
  IGNORES_FAILED_ACTIONS("s4_noWorkBeginsBeforeAPredecessorIsFenced"),
  IGNORES_THE_FLOOR("s1_floorIsRaisedAboveARefusingFence"),
  CLAIMS_TO_BE_AVAILABLE("s10_healthTellsWhetherAnythingCanChange"),
  HIDES_OVERDUE_REQUESTS("l6_overdueRequestIsReportedUntilItIsAnswered"),
  OMITS_THE_CLOSED_STATE("health_isToldClosedLast"),
  HIDES_THE_REVOCATION("reads_showTheRevocation"),
  IGNORES_CLOSED_CONNECTIONS("l1_closingEndsAFencedLeadershipAtOnce"),
  IGNORES_THE_REVOCATION_POLICY(
      "l1_closingEndsNoLeadershipThatKeepsItsLease", "s2_silenceEndsNoLeadershipThatKeepsItsLease"),
  HAS_NO_FAILURE_DETECTOR("l1_silenceEndsAFencedLeadershipBeforeItsLease"),
  PRESENTS_STALE_AS_LINEARIZABLE("s10_readsWithoutAQuorumSayThatTheyAreStale"),
  IGNORES_EXPECTED_VERSIONS("values_changeOnlyAtTheExpectedVersion"),
  REJECTS_THE_SUCCESSOR_OF_A_CLOSED_CANDIDACY("s5_newCandidacyWaitsForOneThatWasClosedInAnOutage"),
  DELETES_NO_VALUES("values_areGoneOnceDeleted"),
  LETS_FORMER_LEADERS_WRITE("s3_formerLeaderWritesNothing"),
  DOES_NOT_NORMALIZE_NAMES("queue_formsOfANameAreOneElection");

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable set of strings.
  private final Set<String> detectedBy;

  CoordinatorDefect(String... detectedBy) {
    this.detectedBy = Collections.unmodifiableSet(new TreeSet<>(Set.of(detectedBy)));
  }

  /** Returns exactly the checks that must detect this defect. */
  @Override
  public Set<String> detectedBy() {
    return detectedBy;
  }

  /** Returns the checks that also detect this defect in some interleavings. */
  @Override
  public Set<String> sometimesDetectedBy() {
    return switch (this) {
      case REUSES_A_TOKEN_AFTER_A_CRASH -> Set.of("s5_doesNotCampaignBeforeItsWorkHasReturned");
      case GRANTS_AGAIN_WHILE_MANY_WAIT -> Set.of("s1_noTokenIsSharedByRacingCandidates");
      case OMITS_ENDED_AFTER_A_LOSS -> Set.of("s5_doesNotCampaignBeforeItsWorkHasReturned");
      default -> Set.of();
    };
  }

  /** Returns whether this defect releases a leadership before its work has returned. */
  boolean releasesEarly(boolean closing, boolean abandoned) {
    return (this == RELEASES_AT_THE_SIGNAL && closing)
        || (this == RELEASES_AT_THE_OVERRUN && abandoned);
  }
}
