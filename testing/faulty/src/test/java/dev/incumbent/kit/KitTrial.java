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
 * A kit on trial: it acquits the honest, and convicts each liar by exactly the right checks.
 *
 * <p>That the other checks acquit a liar takes all of them for each, and is tried on demand.
 */
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class KitTrial {
  private static final int TRIES = 3;

  private final Class<?> seeded;
  private final Liar honest;
  private final List<? extends Liar> liars;
  private final int atOnce;
  private final Set<String> checks;
  private Map<Liar, Future<KitRun>> convictions = Map.of();
  private Map<Liar, Future<KitRun>> acquittals = Map.of();

  /**
   * Of one kit.
   *
   * @param seeded the kit over an adapter that tells the lie that its constructor is given
   * @param atOnce how many runs go on at once: most of a run is waiting
   */
  protected KitTrial(Class<?> seeded, Liar honest, List<? extends Liar> liars, int atOnce) {
    this.seeded = seeded;
    this.honest = honest;
    this.liars = liars;
    this.atOnce = atOnce;
    this.checks = KitRun.checks(seeded);
  }

  /** The honest first, alone: it has the classes loaded, for which a liar's checks do not wait. */
  @BeforeAll
  final void tryTheHonest() {
    KitRun run = KitRun.of(seeded, honest.name(), checks);
    assertThat(run.reasons()).isEmpty();
    assertThat(run.passed()).isEqualTo(checks);
  }

  private Map<Liar, Future<KitRun>> runAll(Function<Liar, KitRun> trial) {
    ExecutorService threads = Executors.newFixedThreadPool(atOnce);
    Map<Liar, Future<KitRun>> runs = new HashMap<>();
    for (Liar liar : liars) {
      runs.put(liar, threads.submit(() -> trial.apply(liar)));
    }
    threads.shutdown();
    return runs;
  }

  final List<? extends Liar> liars() {
    return liars;
  }

  /** The names of the kit's checks. */
  protected final Set<String> checks() {
    return checks;
  }

  @ParameterizedTest
  @MethodSource("liars")
  final void convictsEachLiar(Liar liar) throws Exception {
    if (convictions.isEmpty()) {
      convictions =
          runAll(
              it ->
                  KitRun.of(seeded, it.name(), it.convictedBy())
                      .untilConvicted(seeded, it.name(), TRIES));
    }
    KitRun run = Objects.requireNonNull(convictions.get(liar)).get();
    assertThat(run.convicted()).as(run.reasons().toString()).isEqualTo(liar.convictedBy());
  }

  /** Each liar by each check takes the machine for minutes: with {@code -Dliars=all} only. */
  @EnabledIfSystemProperty(named = "liars", matches = "all")
  @ParameterizedTest
  @MethodSource("liars")
  final void convictsALiarOfNothingElse(Liar liar) throws Exception {
    if (acquittals.isEmpty()) {
      acquittals = runAll(it -> KitRun.of(seeded, it.name(), acquitting(it)));
    }
    KitRun run = Objects.requireNonNull(acquittals.get(liar)).get();
    assertThat(run.convicted()).as(run.reasons().toString()).isEmpty();
  }

  private Set<String> acquitting(Liar liar) {
    Set<String> others = new TreeSet<>(checks);
    others.removeAll(liar.convictedBy());
    others.removeAll(liar.sometimesBy());
    return others;
  }

  @Test
  final void everyCheckHasItsLiar() {
    Set<String> convicting = new TreeSet<>();
    liars.forEach(liar -> convicting.addAll(liar.convictedBy()));
    assertThat(convicting).isEqualTo(checks);
  }

  @Test
  final void noCheckCanBeOverridden() {
    assertThat(seeded.getMethods())
        .filteredOn(method -> checks.contains(method.getName()))
        .allMatch(method -> Modifier.isFinal(method.getModifiers()));
  }
}
