package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.churn.ChurnSimulation;
import dev.incumbent.lab.simulation.churn.Swarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts back faults that have been fixed in {@code core}. The churn simulation must find each by
 * chance, from starts that were not chosen for it. If it no longer does, its workload or its faults
 * have lost a behaviour: restore that, and do not look for a better start.
 */
@Tag("simulation")
@Tag("long")
class HistoryMutationsTest {
  private static final long MAX_SEEDS = 2_000;
  private static final long MAX_SEEDS_IF_RARE = 20_000;

  /** Drawn at random, once. */
  private static final List<Long> STARTS = List.of(805_684_098L, 683_597_606L, 350_539_808L);

  @TempDir private Path directory;

  /**
   * @param rule a regular expression for the rule that must be violated
   */
  private void assertFound(String rule, String type, String... replacements) throws Exception {
    List<Long> needed = new ArrayList<>();
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, replacements)) {
      for (long start : STARTS) {
        needed.add(seedsNeeded(mutation, rule, start));
      }
    }
    System.out.println(type + " violates " + rule + " after " + needed + " seeds");

    assertThat(needed).as("seeds until %s is violated", rule).allMatch(it -> it <= MAX_SEEDS);
  }

  /** For a fault that takes thousands of seeds, a known one saves the search while it works. */
  private void assertRarelyFound(long knownSeed, String rule, String type, String from, String to)
      throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, from, to)) {
      for (long seed : Seeds.from(knownSeed, MAX_SEEDS_IF_RARE)) {
        if (violates(mutation, rule, seed)) {
          System.out.println(type + " violates " + rule + " in seed " + seed);
          return;
        }
      }
    }
    throw new AssertionError(rule + " is not violated in " + MAX_SEEDS_IF_RARE + " seeds");
  }

  /**
   * For a fault that is too rare to search for again. Its seed was found before the store could
   * suspend candidates, and has since drawn that feature, which changes the run.
   */
  @SuppressWarnings("unchecked")
  private void assertFoundWithoutSuspensions(
      long seed, String rule, String type, String from, String to) throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, from, to)) {
      var mutated = (LongFunction<Optional<String>>) mutation.newInstance(WithoutSuspensions.class);

      assertThat(mutated.apply(seed)).as("the violated rule").contains(rule);
      assertThat(new WithoutSuspensions().apply(seed)).as("without the mutation").isEmpty();
    }
  }

  /** Returns the rule that a seed violates if its store suspends no candidate. */
  public static final class WithoutSuspensions implements LongFunction<Optional<String>> {
    @Override
    public Optional<String> apply(long seed) {
      Swarm all = Swarm.of(seed);
      Set<Swarm.Feature> features = new HashSet<>(all.features());
      features.remove(Swarm.Feature.SUSPEND);
      Swarm swarm =
          new Swarm(all.scenario(), features, all.kinds(), all.paceMillis(), all.holdMillis());
      return ChurnSimulation.run(swarm, Mutation.NONE, false).violation().map(it -> it.invariant());
    }
  }

  private static boolean violates(SourceMutation mutation, String rule, long seed)
      throws ReflectiveOperationException {
    return mutation
        .churnViolation(seed)
        .filter(it -> it.matches("(?s)(" + rule + "):.*"))
        .isPresent();
  }

  private static long seedsNeeded(SourceMutation mutation, String rule, long start)
      throws ReflectiveOperationException {
    long seeds = 1;
    while (seeds <= MAX_SEEDS && !violates(mutation, rule, start + seeds - 1)) {
      seeds++;
    }
    return seeds;
  }

  /**
   * Fixed in 0.11.0. The later rule against adopted grants also prevents it, so both are removed.
   */
  @Test
  void s2_detectsALeaderWhoseTokenIsBeingReleased() throws Exception {
    assertFound(
        "released-token",
        "session/CandidacyProtocol",
        "!isKnown && earlier.isNew(token)",
        "earlier.isNew(token)",
        " || place.isUnanswered()) {\n      unused",
        ") {\n      unused");
  }

  /** Fixed after 0.12.0. */
  @Test
  void s2_detectsAGrantOnAServerThatHasJustStarted() throws Exception {
    assertFound(
        "early-grant", "records/sync/WritePlanner", "requests.postponeAfterStart(known)", "false");
  }

  /** Fixed after 0.12.0. */
  @Test
  void detectsACandidateThatIgnoresASuspension() throws Exception {
    assertFound(
        "suspended", "session/CandidacyProtocol", " && context.step().suspension.isEmpty();", ";");
  }

  /** Fixed in 0.10.0. */
  @Test
  void s11_detectsAClientThatStaysInAStrayCluster() throws Exception {
    assertFound("S-11", "session/ClusterCensus", "own -> !own.confirmed()", "own -> false");
  }

  /** Fixed in 0.5.0. */
  @Test
  void s1_detectsARegrantOfAQueriedToken() throws Exception {
    assertFound("I3", "records/sync/RecordKnowledge", "rollbacks.saw(shown.token());", "");
  }

  /** Fixed in 0.5.0. */
  @Test
  void s1_detectsARegrantOfATokenFromAnIgnoredRead() throws Exception {
    assertFound(
        "I3", "records/sync/RecordKnowledge", "rollbacks.saw(read.state().lastToken());", "");
  }

  /** Fixed in 0.4. */
  @Test
  void s1_detectsTwoRestoresThatGrantTheSameTokens() throws Exception {
    assertFound(
        "I2|I3", "machine/Backup", "MIN_OFFSET + growth(madeAtMillis, nowMillis)", "MIN_OFFSET");
  }

  /** Fixed in 0.4. */
  @Test
  void s1_detectsARepairThatUndoesARepeatedPause() throws Exception {
    assertFound("S-1", "machine/RecordMachine", "Repetition.NOTED", "Repetition.IGNORED");
  }

  /** Fixed in 0.4. */
  @Test
  void s1_detectsAnIdleClientThatForgetsAPause() throws Exception {
    assertFound(
        "S-1",
        "records/sync/RecordKnowledge",
        "lostActs = lostActs.map(it -> healed(best.get(), it)).or(() -> best);",
        "");
  }

  /** Fixed in 0.3. */
  @Test
  void s1_detectsARepairThatLosesACompletedRun() throws Exception {
    assertFound("S-1", "machine/RecordMachine", "kept = kept.withRun(seen.lastRun().get());", "");
  }

  /** Fixed in 0.3. */
  @Test
  void s1_detectsARepairThatLosesAPause() throws Exception {
    assertFound("S-1", "machine/RecordMachine", ".withOperatorActsOf(seen);", ";");
  }

  /** Fixed in 0.11.0. */
  @Test
  void s9_detectsARejectionOfAnAppliedRequest() throws Exception {
    assertFound("I4", "records/sync/UnconfirmedWrites", "mayBeStale || read", "read");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsAGrantDuringAQueriedLease() throws Exception {
    assertFound(
        "I7",
        "records/sync/QueriedRecord",
        "read.lease().map(RecordState.Lease::ttlMillis).orElse(0L)",
        "0");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsAForgottenLeaseInAClientThatHasOnlyQueried() throws Exception {
    assertFound(
        "I7",
        "records/RecordSyncs",
        "queried.remove(name))",
        "queried.remove(name)).map(it -> "
            + "new QueriedRecord(it.token(), 0, it.mark(), 0, it.hints(), 0, it.first()))");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsAWaitThatIsShorterThanTheQueriedLease() throws Exception {
    assertFound(
        "I7",
        "records/sync/RecordKnowledge",
        "rollbacks.guard(step.nanos() + lost.ttlMillis() * 1_000_000);",
        "rollbacks.serverChanged(step.nanos());");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsAQueriedChainThatIsNotEnded() throws Exception {
    assertFound(
        "I7",
        "records/sync/RecordKnowledge",
        "lost.hints().forEach(it -> gate.rolledBack(Optional.of(it)));",
        "");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsACandidacyThatAdoptsTheClosedOnesGrant() throws Exception {
    assertFound(
        "adopted-grant",
        "session/CandidacyProtocol",
        "state != CandidacyState.WAITING || place.isUnanswered()",
        "state != CandidacyState.WAITING");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsACandidacyThatAdoptsARestoredEntry() throws Exception {
    assertFound(
        "adopted-grant",
        "records/sync/ReportedState",
        "state.hasCampaign(session.id(), requireNonNull(candidacies.get(name)))",
        "state.hasCandidate(session.id(), name)");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsACampaignThatFailsOnALeftoverEntry() throws Exception {
    assertFound(
        "failed",
        "session/CandidacyProtocol",
        "case REMOVE_LEFTOVER -> leaveQueue();",
        "case REMOVE_LEFTOVER -> finish(Optional.of(failure));");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s10_detectsAnAnswerThatIsOlderThanItReports() throws Exception {
    assertFound(
        "I6",
        "records/sync/RecordSync",
        "confirmed.filter(it -> it.isIncludedIn(shown))",
        "confirmed");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsThatOnlyTheFirstQueriedChainIsEnded() throws Exception {
    assertRarelyFound(
        1_111,
        "I7",
        "records/sync/QueriedRecord",
        "isBehind ? hintsAnd(next.hints) : next.hints",
        "isBehind && !hints.isEmpty() ? hints : next.hints");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsAWaitForALeaseThatWasNotLost() throws Exception {
    assertRarelyFound(
        439,
        "falsely-busy",
        "records/sync/RecordKnowledge",
        "it -> it.isAheadOf(stored) &&",
        "it -> it.ttlMillis() > 0 && it.isAheadOf(stored) &&");
  }

  /** Fixed in 0.12.0. */
  @Test
  void l2_detectsAClientThatIgnoresARestoredCluster() throws Exception {
    assertRarelyFound(
        1_057,
        "starved|blocked",
        "session/NodeLinks",
        "return fallBack();",
        "return Optional.empty();");
  }

  /** Fixed in 0.12.0. */
  @Test
  void l2_detectsALockCallThatCannotRejoin() throws Exception {
    assertRarelyFound(
        10_977,
        "starved",
        "machine/CampaignOperations",
        "campaign(id, campaign, false);",
        "campaign(id, campaign);");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s1_detectsAResumptionThatIsForgottenAfterADeletion() throws Exception {
    assertRarelyFound(
        886_476,
        "S-1",
        "records/sync/RecordKnowledge",
        "undone.isPresent() || !notes(healed(now, it)).equals(notes(now))",
        "undone.isPresent()");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s1_detectsACompletedRunThatAnIdleClientForgets() throws Exception {
    assertRarelyFound(
        404,
        "S-1",
        "records/sync/RecordKnowledge",
        " || !lastRun(healed).equals(lastRun(read))",
        "");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsAnUpdateThatIsLostDuringAFloorRaise() throws Exception {
    assertRarelyFound(
        1_006_194_904L,
        "metadata",
        "session/CandidacyProtocol",
        "entry.entered();\n    if (repeated)",
        "if (repeated)");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsAnUpdateThatIsLostWithAnOrphan() throws Exception {
    assertFoundWithoutSuspensions(
        1_006_242_231L,
        "metadata",
        "records/sync/WritePlanner",
        "reported.missingIn(remaining)",
        "reported.missingIn(known.state())");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsALateUpdateThatReplacesNewerMetadata() throws Exception {
    assertRarelyFound(
        1_490_307_635L, "metadata", "session/CandidacyProtocol", "context.updated(update);", "");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsTheExpiryOfALeaseWhoseRenewalWasQueried() throws Exception {
    assertRarelyFound(
        1_471_843_953L, "I7", "records/sync/WritePlanner", "due.withoutDecisions()", "due");
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsAnUpdateThatIsDroppedAfterAnUnknownOutcome() throws Exception {
    assertFoundWithoutSuspensions(
        3_192_826_554L,
        "metadata",
        "session/PendingRequest",
        "operation instanceof Operation.UpdateMetadata",
        "false");
  }

  /** Fixed in 0.12.0. */
  @Test
  void s2_detectsAKnownRecordThatASecondStaleReadReplaces() throws Exception {
    assertRarelyFound(
        937,
        "no exception",
        "records/sync/StaleReadGuard",
        "beforeTest.map(Before::known).orElse(known)",
        "known");
  }

  /** Fixed in 0.12.0. */
  @Test
  void l1_detectsATestForARollbackThatOutlastsItsDoubt() throws Exception {
    assertRarelyFound(
        615,
        "no exception",
        "records/sync/StaleReadGuard",
        "beforeTest = Optional.empty(); // Even",
        "beforeTest = beforeTest.filter(it -> !written && newVersion == version); //");
  }
}
