package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Runs a plan. After each episode of faults, every election must have a leader (I11), and then
 * nothing may change in the quiet phase (I12). Processes send queries throughout. Finally a leader
 * crashes, and must be replaced in time (L-1).
 */
final class IdleSimulation {
  private final IdleWorld world;
  private final Plan plan;
  private final Faults faults;
  private final StepTriggers triggers;
  private final SeededRandom random;

  private IdleSimulation(IdleWorld world) {
    this.world = world;
    plan = world.plan;
    faults = new Faults(world);
    triggers = new StepTriggers(world, faults);
    random = world.environment.random("queries");
    world.store.subscribe(triggers);
  }

  /** Runs a plan, and reports an exception of the protocol as a violation. */
  static Journal run(Plan plan, Optional<LastRelease> release, boolean traces) {
    IdleWorld world = new IdleWorld(plan, release, traces);
    try {
      new IdleSimulation(world).run();
    } catch (RuntimeException e) {
      StringWriter stack = new StringWriter();
      e.printStackTrace(new PrintWriter(stack));
      world.journal.violate("no exception", stack.toString());
    }
    return world.journal;
  }

  /** Removes faults from a failing plan for as long as it still violates that rule. */
  static Plan shrink(Plan plan, Optional<LastRelease> release, String rule) {
    return plan.smaller().stream()
        .filter(it -> run(it, release, false).violations.containsKey(rule))
        .findFirst()
        .map(it -> shrink(it, release, rule))
        .orElse(plan);
  }

  private void run() {
    awaitLeaders();
    stayQuiet(plan.ttlMillis() * random.between(20, 35) / 10);
    for (Plan.Episode episode : plan.episodes()) {
      for (Fault fault : episode.faults()) {
        if (fault.step() == Fault.Step.NONE) {
          faults.at(fault.delayMillis(), () -> faults.inject(fault, faults.targetOf(fault)));
        } else {
          triggers.arm(fault);
        }
      }
      while (world.scheduler.now() < faults.lastEndNanos()) {
        runAndAsk(plan.ttlMillis() / 2);
      }
      // Late writes land, and the requests of the episode complete or time out.
      runAndAsk(longestTtlMillis());
      runAndAsk(longestTtlMillis());
      runAndAsk(longestTtlMillis());
      awaitLeaders();
      stayQuiet(episode.quietMillis());
    }
    String election = plan.elections().get(random.index(plan.elections().size())).name();
    world.leases.leader(election).ifPresent(new TakeoverJudge(world)::crashAndTime);
  }

  private long longestTtlMillis() {
    return world.processes.values().stream().mapToLong(it -> it.ttlNanos).max().orElseThrow()
        / Scheduler.MILLI;
  }

  /** Sends one query at a random time within that period, usually from the monitor. */
  private void runAndAsk(long millis) {
    long firstMillis = random.between(0, millis);
    world.runFor(firstMillis);
    List<ClientProcess> running = world.running();
    ClientProcess process = running.get(random.chance(50) ? 0 : random.index(running.size()));
    String election = plan.elections().get(random.index(plan.elections().size())).name();
    if (process.seat.machine().isRunning()) {
      world.queries.ask(
          process, Optional.of(election).filter(_ -> random.chance(80)), random.chance(30));
    }
    world.runFor(millis - firstMillis);
  }

  private List<ClientProcess> candidatesOf(int election) {
    return world.running().stream()
        .filter(it -> it.seat.member().campaigns().contains(election))
        .toList();
  }

  private void awaitLeaders() {
    long startNanos = world.scheduler.now();
    while (true) {
      List<Integer> leaderless =
          IntStream.range(0, plan.elections().size())
              .filter(it -> world.leases.leader(plan.elections().get(it).name()).isEmpty())
              .filter(it -> !candidatesOf(it).isEmpty())
              .boxed()
              .toList();
      if (leaderless.isEmpty()) {
        return;
      }
      long waitedMillis = (world.scheduler.now() - startNanos) / Scheduler.MILLI;
      for (int election : leaderless) {
        if (waitedMillis > 2 * longestTtlMillis()) {
          Version record = world.store.get(plan.elections().get(election).name());
          world.journal.violate("I11", "no leader after the faults: " + record);
          return;
        }
      }
      world.runFor(plan.ttlMillis() / 4);
    }
  }

  private void stayQuiet(long millis) {
    world.journal.trace("world", () -> "QUIET for " + millis + " ms");
    world.leases.startQuietPhase();
    world.queries.quiet = true;
    runAndAsk(millis / 2);
    runAndAsk(millis / 4);
    if (millis == Plan.LONG_QUIET_MILLIS && plan.notifiesAll()) {
      checkIdleCost(millis / 4);
    } else {
      world.runFor(millis / 4);
    }
    world.queries.quiet = false;
    world.leases.endQuietPhase();
  }

  /**
   * Whatever has happened, an idle record becomes quiescent again unless it may not. Then it costs
   * at most one periodic rewrite in that time, which each candidate reads. A standby with a
   * preference also reads it once per interval.
   */
  private void checkIdleCost(long millis) {
    long idleSinceNanos = world.scheduler.now() - 3 * longestTtlMillis() * Scheduler.MILLI;
    Map<String, Long> before = new TreeMap<>();
    for (Plan.Election election : plan.elections()) {
      Version record = world.store.get(election.name());
      Optional<ClientProcess> holder = world.leases.leader(record.name);
      if (holder.filter(it -> it.seat.member().sharesRenewals()).isPresent()
          && !record.name.startsWith("job/")
          && world
              .store
              .at(record.name, idleSinceNanos)
              .shows(record.holder(), record.lastToken())) {
        before.put(record.name, callsFor(record.name));
      }
    }
    long startNanos = world.scheduler.now();
    long preferences = plan.prefers() ? millis / (2 * plan.ttlMillis()) + 1 : 0;
    world.runFor(millis);
    before.forEach((name, earlier) -> {
      world.journal.reached.add(Reached.IDLE_COST_MEASURED);
      long calls = callsFor(name) - earlier;
      Version record = world.store.get(name);
      if (calls >= world.running().size() + preferences * record.waiters().size()) {
        world.journal.violate("idle cost", calls + " calls for " + record);
      }
      long writes = record.index() - world.store.at(name, startNanos).index();
      if (writes > 1) {
        world.journal.violate("idle writes", writes + " writes of " + record);
      }
    });
  }

  /** A monitor's session reads some record in place of every second ping, so it is left out. */
  private long callsFor(String record) {
    return world.running().stream()
        .filter(it -> !it.seat.member().campaigns().isEmpty())
        .mapToLong(it -> it.calls.count(record))
        .sum();
  }
}
