package dev.incumbent.lab.simulation;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The simulation detects each of these source mutations within a stated number of seeds. */
@Tag("long")
class SourceMutationsTest {
  @TempDir private Path directory;

  private void assertDetected(
      long knownSeed, long maxSeeds, String invariant, SourceMutation mutation) throws Exception {
    try (mutation) {
      for (long seed : Seeds.from(knownSeed, maxSeeds)) {
        if (mutation.violation(seed).filter(it -> it.startsWith(invariant + ":")).isPresent()) {
          return;
        }
      }
      throw new AssertionError("no " + invariant + " is violated in " + maxSeeds + " seeds");
    }
  }

  /** The violation must be that of one bound, which its message starts with. */
  private void assertTooSlow(long knownSeed, String bound, String type, String from, String to)
      throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, from, to)) {
      for (long seed : Seeds.from(knownSeed, 1_000)) {
        if (mutation.violation(seed).filter(it -> it.startsWith(bound + " took")).isPresent()) {
          return;
        }
      }
      throw new AssertionError("no seed reports that " + bound + " is late");
    }
  }

  @Test
  void l1_detectsFastFailoverThatIsSwitchedOff() throws Exception {
    assertTooSlow(
        10,
        "L-1: the end of a crashed leader",
        "records/CrashDetector",
        "seen.isDue = true;",
        "seen.isDue = false;");
  }

  @Test
  void l1_detectsALockThatIsNotAdvertised() throws Exception {
    assertTooSlow(
        10,
        "L-1: the end of a crashed leader",
        "records/sync/AdvertisedLock",
        "boolean all = !campaigns.isEmpty();",
        "boolean all = false;");
  }

  @Test
  void l1_detectsAGracePeriodThatIsTwiceAsLong() throws Exception {
    assertTooSlow(
        10,
        "L-1: the end of a crashed leader",
        "records/CrashDetector",
        "GRACE_NANOS = 120_000_000;",
        "GRACE_NANOS = 240_000_000;");
  }

  @Test
  void l1_detectsAClusterThatIgnoresClosedConnections() throws Exception {
    assertTooSlow(
        3,
        "L-1: the end of a crashed leader",
        "node/ClosedSessionDetector",
        "if (proposed.putIfAbsent(one.token(), session) == null) {",
        "if (proposed.putIfAbsent(one.token(), session) != null) {");
  }

  @Test
  void l1_detectsAJobThatIsEndedForItsSilence() throws Exception {
    assertDetected(
        1,
        1_000,
        "L-1",
        new SourceMutation(
            "dev/incumbent/core/node/SilentSessionDetector",
            directory,
            ".filter(one -> !ElectionKind.of(one.election()).isJob())",
            ""));
  }

  @Test
  void l4_detectsAHandOverThatDoesNotStopTheWork() throws Exception {
    assertTooSlow(
        6,
        "L-4: the stop signal of a hand-over",
        "session/LeadershipProtocol",
        "reasons.handOverTo(to);\n      stop(Cause.HANDOVER);",
        "reasons.handOverTo(to);");
  }

  @Test
  void l4_detectsASuccessorThatIsPassedOver() throws Exception {
    assertTooSlow(
        21,
        "L-4: the grant to a named successor",
        "machine/HolderOperations",
        "if (release.successor().isPresent()) {",
        "if (release.token().value() < 0) {");
  }

  @Test
  void l4_detectsAReleaseThatWaitsForATimer() throws Exception {
    assertTooSlow(
        6,
        "L-4: the release",
        "session/LeadershipProtocol",
        "releasing.release(reason);",
        "step().after(tenureTimer(), 100_000_000, () -> releasing.release(reason));");
  }

  @Test
  void l4_detectsAWaiterThatIgnoresNotifications() throws Exception {
    assertTooSlow(
        147,
        "L-4: the grant to the next waiter",
        "records/sync/PollSchedule",
        "} else if (followed) {",
        "} else if (followed && !trustsNotifications) {");
  }

  @Test
  void close_detectsACandidacyThatStaysInTheQueue() throws Exception {
    assertTooSlow(
        9,
        "close: the end of a closed candidacy",
        "session/CandidacyProtocol",
        "void leave() {",
        """
        void leave() {
          if (state == CandidacyState.WAITING) {
            context.step().after(timer(), 100_000_000, this::leaveNow);
          } else {
            leaveNow();
          }
        }

        private void leaveNow() {\
        """);
  }

  @Test
  void close_detectsAClientThatWaitsForItsTimeout() throws Exception {
    assertTooSlow(
        3,
        "close: closing a client whose work has returned",
        "session/SessionProtocol",
        "State.CLOSING) {\n      closed();\n      return;",
        "State.CLOSING) {\n      return;");
  }

  @Test
  void close_detectsAClientThatWaitsForStuckWork() throws Exception {
    assertTooSlow(
        2,
        "close: closing a client whose work is stuck",
        "session/LeadershipProtocol",
        "if (closeRequested) {\n      context.leaveReturns(candidacy.id());",
        "if (!closeRequested) {\n      context.leaveReturns(candidacy.id());");
  }

  @Test
  void rule3_detectsARenewalAcknowledgedAfterAProposedExpiry() throws Exception {
    assertDetected(
        948,
        2_000,
        "I7",
        new SourceMutation(
            "dev/incumbent/core/node/SessionLeases",
            directory,
            "    if (lease.expiring) {",
            "    if (lease.ttlMillis < 0) {",
            "return lease != null && lease.expiring;",
            "return false;"));
  }

  @Test
  void store_detectsAStaleReadMistakenForARollback() throws Exception {
    assertDetected(
        200,
        300,
        "I12",
        new SourceMutation(
            "dev/incumbent/core/records/sync/StaleReadGuard",
            directory,
            "return (refuted && !retryTimer.isWaiting()) || isPatienceOver();",
            "return true;"));
  }

  @Test
  void store_detectsAnAgeMeasuredFromAPossiblyStaleRead() throws Exception {
    assertDetected(
        174,
        700,
        "I6",
        new SourceMutation(
            "dev/incumbent/core/records/sync/RecordSync",
            directory,
            "if (!step.capabilities().staleReads()) {",
            "if (sentNanos != 0) {"));
  }

  @Test
  void store_detectsARemovalThatResetsTheTokens() throws Exception {
    assertDetected(
        48,
        100,
        "I2",
        new SourceMutation(
            "dev/incumbent/core/machine/RecordMachine",
            directory,
            "state.index(), state.totals(), left)",
            "state.index(), StateTables.Totals.ZERO, left)"));
  }

  @Test
  void store_detectsAHeartbeatThatDoesNotRestartTheLease() throws Exception {
    assertDetected(
        1,
        100,
        "I12",
        new SourceMutation(
            "dev/incumbent/core/records/sync/ObservedDeadlines",
            directory,
            "new LastWrite(it.session(), it.heartbeat())",
            "new LastWrite(it.session(), 0)"));
  }

  @Test
  void store_detectsAWideKeyThatIsGrantedRightAfterAFailover() throws Exception {
    assertDetected(
        1,
        300,
        "I7",
        new SourceMutation(
            "dev/incumbent/core/records/sync/RecordKnowledge",
            directory,
            "MAX_VALUE && LockNames.isWide(name)",
            "MAX_VALUE && false"));
  }

  @Test
  void store_detectsASweepThatDoesNotWatch() throws Exception {
    assertDetected(
        1,
        300,
        "L-1",
        new SourceMutation(
            "dev/incumbent/core/records/LockSweep",
            directory,
            "!DeadProcessWatch.",
            "DeadProcessWatch."));
  }

  @Test
  void store_detectsADelayOfOneTurnPerDeadWaiter() throws Exception {
    assertDetected(
        1,
        300,
        "L-1",
        new SourceMutation(
            "dev/incumbent/core/records/sync/TakeoverOrder", directory, " / others.size();", ";"));
  }

  @Test
  void store_detectsACallerThatIgnoresAnOverdueHolder() throws Exception {
    assertDetected(
        1,
        300,
        "L-1",
        new SourceMutation(
            "dev/incumbent/core/records/sync/DeadProcessWatch",
            directory,
            "age.isStalled();",
            "false;"));
  }

  @Test
  void store_detectsAnOperatorThatDoesNotWatchARevokedHolder() throws Exception {
    assertDetected(
        1,
        300,
        "L-1",
        new SourceMutation(
            "dev/incumbent/core/records/sync/DeadProcessWatch",
            directory,
            "revoked.isPresent() || ",
            ""));
  }

  @Test
  void l11_detectsAConfirmationThatCountsFromItsReply() throws Exception {
    assertDetected(
        281,
        2_000,
        "L-11",
        new SourceMutation(
            "dev/incumbent/core/session/LeadershipProtocol",
            directory,
            "event.askedAt()",
            "step().now()"));
  }

  @Test
  void l11_detectsAnOutageWithoutALimit() throws Exception {
    assertDetected(
        6,
        500,
        "L-11",
        new SourceMutation(
            "dev/incumbent/core/session/ConfirmedLease",
            directory,
            "earlier(earned, limitNanos())",
            "earned"));
  }

  @Test
  void l11_detectsAConfirmationOfOnlyOneFence() throws Exception {
    assertDetected(
        1_128,
        5_000,
        "L-11",
        new SourceMutation(
            "dev/incumbent/core/session/ConfirmedLease",
            directory,
            "a.nanos() - b.nanos() < 0 ? a : b",
            "a"));
  }

  @Test
  void s4_detectsALeaderWithAnUnclaimedFence() throws Exception {
    assertDetected(
        1,
        20,
        "S-4",
        new SourceMutation(
            "dev/incumbent/core/session/PromotionProtocol",
            directory,
            "if (failure.isEmpty() && !claims.isEmpty()) {",
            "if (failure.isEmpty() && claims.size() > 1) {"));
  }

  @Test
  void s4_detectsALeaderWithAnUnfencedPredecessor() throws Exception {
    assertDetected(
        156,
        500,
        "S-4",
        new SourceMutation(
            "dev/incumbent/core/session/PromotionProtocol",
            directory,
            "if (step.action().must()) {",
            "if (step.action().timeout().isNegative()) {"));
  }
}
