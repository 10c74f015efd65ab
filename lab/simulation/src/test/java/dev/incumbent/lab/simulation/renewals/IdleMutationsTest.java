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
  public static final class Search implements BiPredicate<long[], String> {
    @Override
    public boolean test(long[] seeds, String rule) {
      for (long seed : seeds) {
        Journal journal = IdleSimulation.run(Plan.of(seed), Optional.empty(), false);
        if (journal.violations.containsKey(rule)) {
          System.out.println("seed " + seed + ", " + rule + ": " + journal.violations.get(rule));
          return true;
        }
      }
      return false;
    }
  }

  @SuppressWarnings("unchecked")
  private void assertDetected(long knownSeed, String rule, String type, String from, String to)
      throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, from, to)) {
      var search = (BiPredicate<long[], String>) mutation.newInstance(Search.class);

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
}
