package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Plan.Notifications;
import dev.incumbent.lab.simulation.renewals.host.CurrentReplica;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The processes of a plan around one store, and the judges that watch them. */
final class IdleWorld {
  final Plan plan;
  final Environment environment;
  final Scheduler scheduler;
  final VersionedStore store;
  final Journal journal;
  final LeaseJudge leases;
  final QueryJudge queries;
  final Rollbacks rollbacks;
  final List<Seat> seats = new ArrayList<>();

  /** Every process that has ever run, by name. */
  final TreeMap<String, ClientProcess> processes = new TreeMap<>();

  private final Optional<LastRelease> release;
  private final TreeMap<Integer, ClientProcess> latest = new TreeMap<>();
  private final SeededRandom random;

  IdleWorld(Plan plan, Optional<LastRelease> release, boolean traces) {
    this.plan = plan;
    this.release = release;
    environment = new Environment(plan, traces);
    scheduler = environment.scheduler;
    store = environment.store;
    journal = environment.journal;
    random = environment.random("world");
    rollbacks = new Rollbacks(environment, processes);
    leases = new LeaseJudge(environment, processes, rollbacks);
    queries = new QueryJudge(environment, processes, rollbacks);
    store.subscribe(leases);
    store.subscribe(new WriteJudge(environment, processes, rollbacks));
    for (Plan.Member member : plan.members()) {
      SimClock clock =
          new SimClock(
              scheduler, random.between(-1L << 60, 1L << 60), random.between(-4_900, 4_900), 0);
      SimMachine machine = new SimMachine(seats.size(), "machine", scheduler, clock);
      seats.add(new Seat(seats.size(), member, machine, new Impairments(scheduler)));
    }
    journal.trace("world", plan::toString);
    journal.reached.add(Reached.valueOf("NOTIFICATIONS_" + plan.notifications()));
    // If they start one after another, the first leads all its elections.
    long gapNanos = random.chance(60) ? 60 * Scheduler.MILLI : 0;
    for (Seat seat : seats) {
      if (seat.member().startsAtOnce()) {
        start(seat);
        scheduler.runUntil(scheduler.now() + gapNanos);
      }
    }
  }

  Optional<ClientProcess> processAt(Seat seat) {
    return Optional.ofNullable(latest.get(seat.number())).filter(ClientProcess::isUp);
  }

  List<ClientProcess> running() {
    return latest.values().stream().filter(ClientProcess::isUp).toList();
  }

  void start(Seat seat) {
    start(seat, seat.member().ttlMillis());
  }

  /** Starts a process unless one is running. It joins its elections in a random order. */
  void start(Seat seat, long ttlMillis) {
    if (seat.machine().isUp()) {
      return;
    }
    Plan.Member member = seat.member();
    seat.machine().start();
    boolean isReleased = release.isPresent() && LastRelease.runsIn(plan, processes.size());
    Notifications notifications = plan.notificationsOf(seat);
    // The last release cannot share renewals on MySQL.
    boolean ignoresSetting = plan.polls() && isReleased && notifications == Notifications.OFF;
    Replica.Settings settings =
        new Replica.Settings(
            (isReleased ? "old" : "new") + seat.number() + "." + processes.size(),
            ttlMillis,
            plan.pollMillis(),
            notifications != Notifications.OFF,
            member.sharesRenewals() && !ignoresSetting,
            plan.watches(),
            plan.store() == Plan.Store.HINTS,
            plan.polls() && !isReleased,
            plan.defaultThreshold());
    ClientProcess process =
        new ClientProcess(
            environment,
            seat,
            settings,
            isReleased ? release.orElseThrow()::newReplica : CurrentReplica::new,
            isReleased,
            leases);
    processes.put(process.name, process);
    latest.put(seat.number(), process);
    process.trace(() -> "STARTS with " + settings);
    store.subscribe(process.subscription);
    process.subscription.restart(random.between(1, 20));
    process.replica.start();
    if (plan.prefers()) {
      process.replica.prefer(2 * process.ttlNanos);
    }
    if (plan.elections().stream().anyMatch(it -> it.mode() == Mode.FAST_FAILOVER)) {
      process.acquireLock();
    }
    for (int index : member.campaigns()) {
      Plan.Election election = plan.elections().get(index);
      process.soon(() -> process.replica.campaign(election.name(), election.mode(), false));
    }
  }

  void runFor(long millis) {
    scheduler.runUntil(scheduler.now() + millis * Scheduler.MILLI);
  }
}
