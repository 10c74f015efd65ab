package dev.incumbent.lab.simulation.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.renewals.LastRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs seeds of the {@link WideLockSimulation}, with and without processes of the last release,
 * which needs the git history. The first failure leaves its trace in {@code target}.
 */
class WideLockSimulationTest {
  private static final long FROM = Long.getLong("seeds.from", 1);
  private static final long SEEDS = Long.getLong("seeds.count", 500);

  @Test
  @Tag("simulation")
  @Tag("ci")
  void violatesNothingInThisVersion() throws IOException {
    assertNoViolation(
        Optional.empty(),
        EnumSet.complementOf(EnumSet.of(Situation.LAST_RELEASE_REMOVED_A_MARKER)));
  }

  @Test
  @Tag("simulation")
  void violatesNothingBesideTheLastRelease() throws Exception {
    try (LastRelease release = LastRelease.load()) {
      assertNoViolation(Optional.of(release), EnumSet.allOf(Situation.class));
    }
  }

  @Test
  void aSeedGivesTheSameTraceAgain() {
    List<String> lines = WideLockSimulation.run(2, Optional.empty(), true).lines;

    assertThat(WideLockSimulation.run(2, Optional.empty(), true).lines).isEqualTo(lines);
    assertThat(lines).anyMatch(it -> it.contains("ACCEPTS"));
  }

  private static void assertNoViolation(Optional<LastRelease> release, Set<Situation> required)
      throws IOException {
    Map<Situation, Integer> reached = new EnumMap<>(Situation.class);
    List<String> failures = new ArrayList<>();
    for (long seed = FROM; seed < FROM + SEEDS; seed++) {
      Findings findings = WideLockSimulation.run(seed, release, false);
      findings.reached.forEach(it -> reached.merge(it, 1, Integer::sum));
      if (!findings.violations.isEmpty()) {
        String trace = failures.isEmpty() ? " (trace: " + trace(seed, release) + ")" : "";
        failures.add("seed " + seed + ": " + findings.violations + trace);
      }
    }
    System.out.println("Seeds that reached each situation: " + reached);
    assertThat(failures).isEmpty();
    if (FROM == 1) { // A few other seeds need not reach the rarest ones.
      assertThat(reached.keySet()).containsAll(required);
    }
  }

  private static Path trace(long seed, Optional<LastRelease> release) throws IOException {
    Path file = Path.of("target", "wide-lock-simulation-" + seed + ".log").toAbsolutePath();
    return Files.write(file, WideLockSimulation.run(seed, release, true).lines);
  }
}
