package dev.incumbent.lab.simulation.renewals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.renewals.Plan.Notifications;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs seeds of the {@link IdleSimulation}, with and without processes of the last release, which
 * needs the git history. Each seed also runs with an early change of a quiescent record, which its
 * holder must notice by polling, or from a notification. A failure leaves the trace of its minimal
 * plan in {@code target}.
 */
class IdleSimulationTest {
  private static final long FROM = Long.getLong("seeds.from", 1);
  private static final long SEEDS = Long.getLong("seeds.count", 200);
  private static final int TRACED_FAILURES = 3;

  @Test
  @Tag("simulation")
  @Tag("ci")
  void violatesNothingInThisVersion() throws IOException {
    assertNoViolation(Plan::of, Optional.empty(), it -> !it.needsPolling());
  }

  @Test
  @Tag("simulation")
  void violatesNothingBesideTheLastRelease() throws Exception {
    try (LastRelease release = LastRelease.load()) {
      assertNoViolation(Plan::of, Optional.of(release), it -> !it.needsPolling());
    }
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void violatesNothingWithHoldersThatPoll() throws IOException {
    assertNoViolation(
        Plan::polling, Optional.empty(), it -> it.needsPolling() && !it.needsTheLastRelease());
  }

  @Test
  @Tag("simulation")
  void violatesNothingWithHoldersThatPollBesideTheLastRelease() throws Exception {
    try (LastRelease release = LastRelease.load()) {
      assertNoViolation(Plan::polling, Optional.of(release), Reached::needsPolling);
    }
  }

  @Test
  @Tag("simulation")
  void violatesNothingWithHoldersThatWatchDeletions() throws IOException {
    assertNoViolation(Plan::watching, Optional.empty(), Reached.WATCHED_RECORD_LOST::equals);
  }

  @Test
  @Tag("simulation")
  void violatesNothingWithHoldersThatWatchDeletionsBesideTheLastRelease() throws Exception {
    try (LastRelease release = LastRelease.load()) {
      assertNoViolation(Plan::watching, Optional.of(release), Reached.WATCHED_RECORD_LOST::equals);
    }
  }

  /**
   * They have garbage in a slot that was an election, a rollback that a standby discovers at the
   * takeover, the deleted heartbeat record of a dead holder, a stalled query of a heartbeat that
   * was rolled back, and a lost notification of a record's wake-up.
   */
  @Test
  @Tag("simulation")
  void violatesNothingInSeedsThatReachTheSpecsRarestLimits() throws Exception {
    try (LastRelease release = LastRelease.load()) {
      for (long seed : new long[] {2_737_824_525L, 2_737_826_709L, 2_737_827_311L}) {
        Journal journal = IdleSimulation.run(Plan.watching(seed), Optional.of(release), false);

        assertThat(journal.violations).as("seed %d", seed).isEmpty();
      }
      Plan stalledQuery = Plan.of(2_737_833_534L);
      assertThat(IdleSimulation.run(stalledQuery, Optional.of(release), false).violations)
          .isEmpty();
    }
    assertThat(IdleSimulation.run(Plan.of(2_737_869_000L), Optional.empty(), false).violations)
        .isEmpty();
  }

  @Test
  void slowQueryShowsTheRecordsOwnAgeIfAnElectionHasTakenItsHeartbeatSlot() {
    assertThat(IdleSimulation.run(Plan.of(2_642_011_319L), Optional.empty(), false).violations)
        .isEmpty();
  }

  @Test
  void ageCountsFromTheEndOfALateWriteThatHidARenewal() {
    Plan plan = Plan.watching(2_642_012_626L);

    assertThat(IdleSimulation.run(plan, Optional.empty(), false).violations).isEmpty();
  }

  private static void assertNoViolation(
      LongFunction<Plan> plans, Optional<LastRelease> release, Predicate<Reached> required)
      throws IOException {
    Map<Reached, Integer> reached = new EnumMap<>(Reached.class);
    List<String> failures = new ArrayList<>();
    for (long seed : LongStream.range(FROM, FROM + SEEDS).toArray()) {
      Plan plan = plans.apply(seed);
      Journal journal = IdleSimulation.run(plan, release, false);
      journal.reached.forEach(it -> reached.merge(it, 1, Integer::sum));
      for (String rule : journal.violations.keySet()) {
        String trace = failures.size() < TRACED_FAILURES ? trace(plan, release, rule) : "";
        failures.add("seed " + seed + ", " + rule + ": " + journal.violations.get(rule) + trace);
      }
    }

    System.out.println("Seeds that reached each situation: " + reached);
    assertThat(failures).isEmpty();
    if (FROM == 1) { // A few other seeds need not reach the rarest ones.
      assertThat(Stream.of(Reached.values()).filter(it -> !reached.containsKey(it)))
          .as("situations that no seed reached")
          .noneMatch(required);
    }
  }

  private static String trace(Plan plan, Optional<LastRelease> release, String rule)
      throws IOException {
    Path file = Path.of("target", "idle-simulation-" + plan.seed() + ".log").toAbsolutePath();
    Files.write(
        file, IdleSimulation.run(IdleSimulation.shrink(plan, release, rule), release, true).lines);
    return " (trace: " + file + ")";
  }

  @Test
  void aSeedGivesTheSameTraceAgain() {
    Journal first = IdleSimulation.run(Plan.of(2), Optional.empty(), true);
    Journal again = IdleSimulation.run(Plan.of(2), Optional.empty(), true);

    assertThat(again.lines).isEqualTo(first.lines);
    assertThat(again.digest()).isEqualTo(first.digest());
    assertThat(first.lines).anyMatch(it -> it.contains("WRITES"));
  }

  @Test
  @Tag("simulation")
  void sharedRenewalsMakeIdleCallsAlmostIndependentOfTheElections() {
    long one = idleCalls(1, true, false);
    long many = idleCalls(20, true, false);

    assertThat(many).isLessThan(one * 3 / 2).isLessThan(idleCalls(20, false, false) / 10);
  }

  @Test
  @Tag("simulation")
  void carriedRecordsReplaceMostIdleReads() {
    assertThat(idleCalls(5, false, true)).isLessThan(idleCalls(5, false, false) * 6 / 10);
    assertThat(idleCalls(5, true, true)).isLessThan(idleCalls(5, true, false) * 6 / 10);
  }

  /** The calls of three replicas in one idle minute, with the default TTL. */
  private static long idleCalls(int elections, boolean sharesRenewals, boolean watches) {
    List<Integer> all = IntStream.range(0, elections).boxed().toList();
    Plan.Member first = new Plan.Member(sharesRenewals, 5_000, all, true);
    Plan.Member later = new Plan.Member(sharesRenewals, 5_000, all, false);
    Plan plan =
        new Plan(
            0,
            5_000,
            Notifications.ON,
            false,
            watches ? Plan.Store.WATCHES : Plan.Store.NAMES,
            all.stream().map(it -> new Plan.Election("e" + it, Mode.AFTER_LEASE)).toList(),
            List.of(first, later, later),
            List.of());
    IdleWorld world = new IdleWorld(plan, Optional.empty(), false);
    world.runFor(1_000);
    world.seats.forEach(world::start);
    world.runFor(20_000);
    long before = calls(world);

    world.runFor(60_000);

    assertThat(world.journal.violations).isEmpty();
    assertThat(plan.elections()).allMatch(it -> world.leases.leader(it.name()).isPresent());
    return calls(world) - before;
  }

  private static long calls(IdleWorld world) {
    return world.running().stream().mapToLong(it -> it.calls.count()).sum();
  }
}
