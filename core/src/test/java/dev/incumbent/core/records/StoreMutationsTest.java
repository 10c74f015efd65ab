package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.incumbent.SeededMutation;
import dev.incumbent.core.records.call.ServerChangesTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule of the shared protocol, undone, is convicted by the test that shows it. */
@Tag("long")
class StoreMutationsTest {
  static Stream<Arguments> mutations() {
    return Stream.of(
            ofLeases(),
            ofRenewals(),
            ofVersions(),
            ofAnswers(),
            ofStaleReads(),
            ofTurns(),
            ofRecords(),
            ofLengths(),
            ofFailovers(),
            ofFailedOverWrites(),
            ofServerChanges(),
            ofSlowStandbys(),
            ofSharedRenewals())
        .flatMap(it -> it);
  }

  private static Stream<Arguments> ofLeases() {
    Class<?> tests = StoreLeaseTest.class;
    return Stream.of(
        arguments(
            "S-2: counts from a time that the record tells",
            tests,
            mutation(
                tests,
                "ObservedDeadlines",
                "sinceNanos = nanos;",
                "sinceNanos = nanos - 1_000_000_000L;"),
            "s2_countsALeaseFromWhereItsLastWriteWasReadFirst"),
        arguments(
            "S-2: does not watch who holds when it comes",
            tests,
            mutation(
                tests,
                "ObservedDeadlines",
                "lease.see(state.lease()",
                "lease.see(Optional.<RecordState.Lease>empty()"),
            "s2_countsALeaseFromWhereItsLastWriteWasReadFirst"));
  }

  private static Stream<Arguments> ofRenewals() {
    Class<?> tests = StoreLeaseTest.class;
    return Stream.of(
        arguments(
            "lease rule 1: acknowledges by a write that had begun before",
            tests,
            mutation(
                tests,
                "Participation",
                "return writtenEvent < renewal && binds(known);",
                "return false;"),
            "leaseRule1_acknowledgesARenewalOnlyAfterAWriteThatStartedLater"),
        arguments(
            "lease rule 1: acknowledges while a grant is under way",
            tests,
            mutation(tests, "Participation", "|| unconfirmed.mayGrant(session.id())", ""),
            "leaseRule1_holdsARenewalBackWhileAGrantIsUnderWay"),
        arguments(
            "S-7: takes any answer for an acknowledgement",
            tests,
            mutation(
                tests,
                "RenewalRounds",
                "if (awaitsWrite() || !isAnswered(eventNumber)) {",
                "if (awaitsWrite()) {"),
            "sessionThatHoldsNothingIsAcknowledgedByAnyAnswer"));
  }

  private static Stream<Arguments> ofVersions() {
    Class<?> tests = StoreLeaseTest.class;
    return Stream.of(
        arguments(
            "version: writes the version that it read",
            tests,
            mutation(
                tests,
                "RecordStep",
                ": version + 1 + random.nextLong(MAX_VERSION_STEP);",
                ": version;"),
            "eachWriteRaisesTheVersionByAnUnpredictableStep"));
  }

  private static Stream<Arguments> ofAnswers() {
    Class<?> tests = StoreAnswersTest.class;
    return Stream.of(
        arguments(
            "S-9: does not recognise its own write",
            tests,
            mutation(
                tests,
                "Participation",
                "unconfirmed.confirmedBy(read.state()).ifPresent(this::confirmed);",
                "unconfirmed.confirmedBy(read.state());"),
            "s9_recognisesItsOwnWriteWhoseReplyWasLost"),
        arguments(
            "S-9: believes that a read shows whether a write will still arrive",
            tests,
            mutation(
                tests,
                "UnconfirmedWrites",
                "if (write.baseVersion() != read.version()) {",
                "if (write.baseVersion() >= 0) {"),
            "s9_isNotMisledByAWriteThatArrivesLate"));
  }

  private static Stream<Arguments> ofStaleReads() {
    Class<?> tests = StoreAnswersTest.class;
    return Stream.of(
        arguments(
            "S-1: believes a stale read",
            tests,
            mutation(
                tests, "RecordKnowledge", "if (!isRolledBack) {", "if (best.equals(state())) {"),
            "s1_isNotMisledByAReadOfWhatWasBeforeItsGrant"),
        arguments(
            "S-1: takes an older record for one that went back, though reads may be stale",
            StoreStaleReadsTest.class,
            mutation(
                StoreStaleReadsTest.class,
                "StaleReadGuard",
                "return (refuted && !retryTimer.isWaiting()) || isPatienceOver();",
                "return true;"),
            "s1_doesNotMistakeAStaleReadForARollback"),
        arguments(
            "S-2: grants with the write that shows that a record went back",
            StoreStaleReadsTest.class,
            mutation(
                StoreStaleReadsTest.class,
                "RecordKnowledge",
                "return step.nanos() + 1;",
                "return rollbacks.guardNanos(OptionalLong.empty());"),
            "s2_grantsNothingWithTheWriteThatRevealsARollback"),
        arguments(
            "S-10: refuses by a read alone",
            StoreStaleReadsTest.class,
            mutation(
                StoreStaleReadsTest.class,
                "WritePlanner",
                "return !step.capabilities().staleReads() ||",
                "return known.version() >= 0 ||"),
            "s10_refusesNothingByWhatItReads"),
        arguments(
            "S-10: counts an age from a read that may be stale",
            StoreStaleReadsTest.class,
            mutation(
                StoreStaleReadsTest.class,
                "RecordSync",
                "if (!step.capabilities().staleReads()) {",
                "if (sentNanos != 0) {"),
            "s10_marksNoReadAsLinearizableAndReportsItsMaximumAge"));
  }

  private static Stream<Arguments> ofTurns() {
    Class<?> tests = StoreTurnsTest.class;
    return Stream.of(
        arguments(
            "L-4: waits for nobody ahead",
            tests,
            mutation(tests, "TakeoverOrder", "+ patience);", ");"),
            "grantsInTheOrderOfTheQueue"),
        arguments(
            "L-4: passes nobody over",
            tests,
            mutation(
                tests,
                "TakeoverOrder",
                "ahead.forEach(session ->",
                "List.<SessionId>of().forEach(session ->"),
            "l4_skipsASilentWaiterAndLetsItRejoin"),
        arguments(
            "S-2: ends a lease by its timestamp",
            StoreDeadProcessesTest.class,
            mutation(
                StoreDeadProcessesTest.class,
                "WritePlanner",
                "long past = step.nanos() - patience(takeoverOrder);",
                "long past = step.nanos() + (part.awaitsRequest() ? 1L << 40 : 0);"),
            "s2_timestampOfALiveHolderWithASlowClockEndsNothing"),
        arguments(
            "lease rule 5: tells no withdrawal",
            tests,
            mutation(tests, "ReportedState", "now.withdrawn().ifPresent(session::emit);", ""),
            "s5_aRevocationNotifiesTheHolderAndWaitsAFullLease"));
  }

  private static Stream<Arguments> ofRecords() {
    Class<?> tests = StoreWentBackTest.class;
    return Stream.of(
        arguments(
            "S-1: forgets the largest token that it saw",
            tests,
            mutation(tests, "RollbackGuard", "floor = Math.max(floor, token);", "floor = token;"),
            "s1_grantsAboveATokenThatOnlyAQueryHasSeen"),
        arguments(
            "S-2: grants while a lease that it saw may run",
            tests,
            mutation(tests, "RollbackGuard", "guardNanos = endNanos;", "guardNanos = 0;"),
            "s2_waitsForTheLeaseThatItSawToRun"));
  }

  private static Stream<Arguments> ofLengths() {
    Class<?> tests = StoreLengthTest.class;
    String convicting = "s5_everyCandidateCanRenewAndReleaseWhenTheRecordIsFull";
    return Stream.of(
        arguments(
            "S-5: lets so many stand that a release does not fit",
            tests,
            mutation(
                tests,
                "RecordSpace",
                "return needed <= largest + slackBytes",
                "return largest > 0"),
            convicting),
        arguments(
            "S-7: forgets nothing for a renewal",
            tests,
            mutation(
                tests,
                "RecordSpace",
                "within(step.capabilities().largestBodyBytes())",
                "within(Integer.MAX_VALUE)"),
            convicting));
  }

  private static Stream<Arguments> ofFailovers() {
    Class<?> tests = StoreFailoverTest.class;
    return Stream.of(
        arguments(
            "S-2: counts on after a read that failed",
            tests,
            mutation(tests, "ReadContinuity", "&& !readFailedSince", ""),
            "s2_restartsTheLeaseWaitAfterOneFailedRead"),
        arguments(
            "S-2: counts the time in which it stood still",
            tests,
            mutation(
                tests,
                "ReadContinuity",
                "nanos - watchedUntilNanos.getAsLong() <= patienceNanos",
                "nanos != 0"),
            "s2_doesNotCountTimeDuringWhichItWasPaused"),
        arguments(
            "S-2: does not care which server answers",
            tests,
            mutation(
                tests, "ServerChanges", "return confirmedEvent > eventNumber;", "return false;"),
            "s2_restartsTheLeaseWaitWhenAnotherServerAnswers"),
        arguments(
            "S-2: goes on counting though the storage may have failed over",
            tests,
            mutation(
                tests,
                "ReadContinuity",
                "failedCalls == failedCallsAtLastRead",
                "failedCalls >= failedCallsAtLastRead"),
            "s2_restartsTheLeaseWaitAfterAnyFailedCallIfTheStoreNamesNoServer"));
  }

  private static Stream<Arguments> ofFailedOverWrites() {
    Class<?> tests = StoreFailoverTest.class;
    return Stream.of(
        arguments(
            "S-2: writes to whichever server answers",
            tests,
            mutation(
                tests,
                "RecordSync",
                "knowledge.server(),\n        hints,",
                "Optional.empty(), hints,"),
            "s2_takesNothingFromAServerThatItHasNotRead"),
        arguments(
            "S-2: believes another server that nobody leads",
            tests,
            mutation(
                tests,
                "RollbackGuard",
                "serverChangedNanos = OptionalLong.of(nanos);",
                "serverChangedNanos = OptionalLong.empty();"),
            "s2_waitsALeaseAfterAServerChangeEvenIfTheElectionLooksVacant"));
  }

  private static Stream<Arguments> ofServerChanges() {
    Class<?> tests = StoreServerChangesTest.class;
    String seeds = "s2_leasesNeverOverlapWhileServersComeAndGo";
    return Stream.of(
        arguments(
            "S-2: counts from the first change of server",
            tests,
            mutation(
                tests,
                "ServerChanges",
                "sinceNanos = step.nanos();",
                "sinceNanos = confirmedEvent == 0 ? step.nanos() : sinceNanos;"),
            seeds),
        arguments(
            "S-2: ignores a server that only other records have shown",
            tests,
            mutation(
                tests,
                "RecordKnowledge",
                "servers.changedAfter(answeredEvent)",
                "continuity.isAnother(server)"),
            seeds),
        arguments(
            "S-2: ignores a change of one record's server",
            tests,
            mutation(tests, "ReadContinuity", "&& !now.equals(server)", "&& server.isEmpty()"),
            seeds),
        arguments(
            "S-2: takes a late reply for a server's return",
            ServerChangesTest.class,
            mutation(
                tests, "ServerChanges", "inDoubt = sentEvent < sinceEvent;", "inDoubt = false;"),
            "s2_aFormerServersLateReplyDoesNotDateItsReturn"),
        arguments(
            "L-1: counts from each record's next read",
            tests,
            mutation(tests, "RecordKnowledge", "servers.sinceNanos()", "step.nanos()"),
            "l1_anIdleSessionDoesNotWaitForAnEarlierRestart"));
  }

  private static Stream<Arguments> ofSlowStandbys() {
    Class<?> locks = StoreFastFailoverTest.class;
    Class<?> many = StoreManyStandbysTest.class;
    return Stream.of(
        arguments(
            "L-1: forgets a lock that it has not yet seen free",
            locks,
            mutation(locks, "CrashDetector", "(!seen.seenHeld", "(seen.freeSinceNanos.isEmpty()"),
            "l1_aSurvivorOfAnySpeedRepairsAnotherElectionWithoutWaitingForTheLease"),
        arguments(
            "L-1: queues the reads of a lease that has missed a renewal",
            many,
            mutation(many, "CallWindow", "return passes.contains(election);", "return false;"),
            "l1_takesOverWhenARecordsNotificationsStop"),
        arguments(
            "L-1: gives the passes to records that heartbeats renew",
            many,
            mutation(many, "RecordSync", "&& !knowledge.gate().isRenewedByHeartbeats()", ""),
            "l1_takesOverBesideQuiescentRecordsWithoutNotifications"),
        arguments(
            "L-1: lets any number of records skip the window",
            many,
            mutation(many, "CallWindow", "return passes.contains(election);", "return wanted;"),
            "l1_takesOverAllElectionsOfADeadProcessWithoutFloodingTheStore"));
  }

  private static Stream<Arguments> ofSharedRenewals() {
    Class<?> standby = QuiescentStandbyTest.class;
    Class<?> holder = QuiescentHolderTest.class;
    return Stream.of(
        arguments(
            "S-2: writes a quiescent record without ending its chain",
            standby,
            mutation(standby, "HeartbeatGate", "return hasChain && !isOver();", "return false;"),
            "aPausedHolderLearnsOfTheTakeoverWithoutANotification"),
        arguments(
            "S-2: forgets the chain of a record that was rolled back",
            standby,
            mutation(
                standby,
                "RecordKnowledge",
                "gate.rolledBack(deadlines.heartbeats().hintOfAnother(best));",
                ""),
            "grantsNothingAfterARollbackWhileItCannotEndTheChain"),
        arguments(
            "S-2: keeps timing the heartbeats across a gap",
            standby,
            mutation(standby, "HeartbeatWatch", "if (!isSteady || counted", "if (counted"),
            "aPauseOfTheStandbyRestartsTheTimer"),
        arguments(
            "S-2: renews a record that may have changed by a heartbeat",
            holder,
            mutation(
                holder,
                "RenewalRounds",
                "if (sync.cover().isPossible()) {\n        cover(sync, eventNumber);",
                "if (sync.cover().isIdleLeadership()) {\n        continue;"),
            "aHeartbeatDoesNotRenewARecordWhoseNotificationCannotBeRead"));
  }

  private static SeededMutation mutation(Class<?> tests, String name, String sound, String broken) {
    return SeededMutation.of(tests, name, sound, broken);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutations")
  void detectsEachMutation(String rule, Class<?> tests, SeededMutation mutation, String by) {
    assertThat(mutation.convictedBy(tests)).as(rule).contains(by);
  }
}
