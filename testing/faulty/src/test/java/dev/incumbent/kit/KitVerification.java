package dev.incumbent.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a kit: the correct implementation passes, and each defect fails the checks that it lists.
 *
 * <p>Verifying that a defect fails no other check requires every check for every defect, so it runs
 * only on demand.
 */
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class KitVerification {
  private static final int TRIES = 3;

  private final Class<?> seeded;
  private final Defect correct;
  private final List<? extends Defect> defects;
  private final int concurrentRuns;
  private final Set<String> checks;
  private Map<Defect, Future<KitRun>> detectingRuns = Map.of();
  private Map<Defect, Future<KitRun>> otherRuns = Map.of();

  /**
   * Creates the tests for one kit.
   *
   * @param seeded the kit on an adapter with the defect that its constructor receives
   * @param concurrentRuns how many runs to start in parallel; a run mostly waits
   */
  protected KitVerification(
      Class<?> seeded, Defect correct, List<? extends Defect> defects, int concurrentRuns) {
    this.seeded = seeded;
    this.correct = correct;
    this.defects = defects;
    this.concurrentRuns = concurrentRuns;
    this.checks = KitRun.checks(seeded);
  }

  /**
   * Runs first and alone, which also loads the classes: a defect's checks have timeouts too short
   * for that.
   */
  @BeforeAll
  final void passesTheCorrectImplementation() {
    KitRun run = KitRun.of(seeded, correct.name(), checks);
    assertThat(run.reasons()).isEmpty();
    assertThat(run.passed()).isEqualTo(checks);
  }

  private Map<Defect, Future<KitRun>> runAll(Function<Defect, KitRun> runner) {
    ExecutorService threads = Executors.newFixedThreadPool(concurrentRuns);
    Map<Defect, Future<KitRun>> runs = new HashMap<>();
    for (Defect defect : defects) {
      runs.put(defect, threads.submit(() -> runner.apply(defect)));
    }
    threads.shutdown();
    return runs;
  }

  final List<? extends Defect> defects() {
    return defects;
  }

  /** Returns the names of the kit's checks. */
  protected final Set<String> checks() {
    return checks;
  }

  @ParameterizedTest
  @MethodSource("defects")
  final void detectsEachDefect(Defect defect) throws Exception {
    if (detectingRuns.isEmpty()) {
      detectingRuns =
          runAll(it ->
              KitRun.of(seeded, it.name(), it.detectedBy())
                  .retryUntilDetected(seeded, it.name(), TRIES));
    }
    KitRun run = Objects.requireNonNull(detectingRuns.get(defect)).get();
    assertThat(run.failed()).as(run.reasons().toString()).isEqualTo(defect.detectedBy());
  }

  /** Running every check on every defect takes minutes, so it requires {@code -Ddefects=all}. */
  @EnabledIfSystemProperty(named = "defects", matches = "all")
  @ParameterizedTest
  @MethodSource("defects")
  final void failsNoUnlistedCheck(Defect defect) throws Exception {
    if (otherRuns.isEmpty()) {
      otherRuns = runAll(it -> KitRun.of(seeded, it.name(), otherChecks(it)));
    }
    KitRun run = Objects.requireNonNull(otherRuns.get(defect)).get();
    assertThat(run.failed()).as(run.reasons().toString()).isEmpty();
  }

  private Set<String> otherChecks(Defect defect) {
    Set<String> others = new TreeSet<>(checks);
    others.removeAll(defect.detectedBy());
    others.removeAll(defect.sometimesDetectedBy());
    return others;
  }

  @Test
  final void everyCheckDetectsADefect() {
    Set<String> detecting = new TreeSet<>();
    defects.forEach(defect -> detecting.addAll(defect.detectedBy()));
    assertThat(detecting).isEqualTo(checks);
  }

  @Test
  final void noCheckCanBeOverridden() {
    assertThat(seeded.getMethods())
        .filteredOn(method -> checks.contains(method.getName()))
        .allMatch(method -> Modifier.isFinal(method.getModifiers()));
  }
}
