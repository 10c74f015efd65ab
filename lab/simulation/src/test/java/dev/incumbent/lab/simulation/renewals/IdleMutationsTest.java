package dev.incumbent.lab.simulation.renewals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.Seeds;
import dev.incumbent.lab.simulation.SourceMutation;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link IdleSimulation} detects each of these source mutations of shared renewals. */
@Tag("simulation")
@Tag("long")
class IdleMutationsTest {
  private static final long MAX_SEEDS = 1_000;

  @TempDir private Path directory;

  /** Whether any of the seeds violates the rule. It runs beside the mutated class. */
  public static class Search implements BiPredicate<long[], String> {
    Plan plan(long seed) {
      return Plan.of(seed);
    }

    @Override
    public boolean test(long[] seeds, String rule) {
      for (long seed : seeds) {
        Journal journal = IdleSimulation.run(plan(seed), Optional.empty(), false);
        if (journal.violations.containsKey(rule)) {
          System.out.println("seed " + seed + ", " + rule + ": " + journal.violations.get(rule));
          return true;
        }
      }
      return false;
    }
  }

  /** The same on a store that shares renewals by polling. */
  public static final class PollingSearch extends Search {
    @Override
    Plan plan(long seed) {
      return Plan.polling(seed);
    }
  }

  private void assertDetected(long knownSeed, String rule, String type, String from, String to)
      throws Exception {
    assertDetected(Search.class, knownSeed, rule, type, from, to);
  }

  @SuppressWarnings("unchecked")
  private void assertDetected(
      Class<? extends Search> plans,
      long knownSeed,
      String rule,
      String type,
      String from,
      String to)
      throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, from, to)) {
      var search = (BiPredicate<long[], String>) mutation.newInstance(plans);

      assertThat(search.test(Seeds.from(knownSeed, MAX_SEEDS), rule))
          .as("%s is violated in %d seeds", rule, MAX_SEEDS)
          .isTrue();
    }
  }

  /** Fixed in 0.12.0. */
  @Test
  void detectsAPreferenceThatWritesAlthoughItChangesNothing() throws Exception {
    assertDetected(
        29,
        "idle writes",
        "records/sync/WritePlanner",
        "asked.getFirst().is(Operation.Prefer.class)",
        "false");
  }

  @Test
  void s2_detectsAWriteBeforeTheChainIsOver() throws Exception {
    assertDetected(
        54, "I7", "records/sync/HeartbeatGate", "return hasChain && !isOver();", "return false;");
  }

  @Test
  void s2_detectsATakeoverAfterARestoreHasUndoneTheEndOfAChain() throws Exception {
    assertDetected(
        202,
        "I7",
        "records/heartbeat/HeartbeatWatch",
        "return askedNanos - nanos.orElse(askedNanos) >= 0;",
        "return true;");
  }

  /** The holder still polls, but a renewal does not wait for any read. */
  @Test
  void s2_detectsARecordThatIsCoveredWithoutARead() throws Exception {
    assertDetected(
        PollingSearch.class,
        1,
        "S-2",
        "records/sync/RecordKnowledge",
        "known.filter(it -> it.eventNumber() >= eventNumber).isPresent()",
        "true");
  }

  /** The cache can drop that election before the reply, and the round would never end. */
  @Test
  void detectsARoundThatWaitsForAnElectionThatItHasLost() throws Exception {
    assertDetected(
        PollingSearch.class,
        105,
        "no exception",
        "records/sync/HeartbeatCover",
        " && sync.leads()",
        "");
  }

  /** The reply arrives after the renewal, but the read was in flight before it. */
  @Test
  void s2_detectsAReadThatWasSentBeforeTheRenewalArrived() throws Exception {
    assertDetected(
        PollingSearch.class,
        1,
        "S-2",
        "records/sync/RecordSync",
        "wasRead(sighting.stored(), eventNumber);",
        "wasRead(sighting.stored(), cover.awaitsRead() ? step.eventNumber() : eventNumber);");
  }
}
