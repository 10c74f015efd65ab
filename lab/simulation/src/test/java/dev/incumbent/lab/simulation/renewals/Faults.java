package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.renewals.VersionedStore.Rollback;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.renewals.port.Row;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Injects faults. Each ends by itself, although a crashed process may stay down. */
final class Faults {
  private final IdleWorld world;
  private long lastEndNanos;

  Faults(IdleWorld world) {
    this.world = world;
  }

  /** When the last fault so far ends. */
  long lastEndNanos() {
    return lastEndNanos;
  }

  void at(long millis, Runnable task) {
    lastEndNanos = Math.max(lastEndNanos, world.scheduler.now() + millis * Scheduler.MILLI);
    world.scheduler.after(millis * Scheduler.MILLI, task);
  }

  Plan.Election electionOf(Fault fault) {
    return world.plan.elections().get(fault.election() % world.plan.elections().size());
  }

  /** Usually the election's leader. */
  ClientProcess targetOf(Fault fault) {
    return world
        .leases
        .leader(electionOf(fault).name())
        .filter(_ -> (fault.detail() >> 10) > 0)
        .orElseGet(() -> pick(world.running(), fault.detail() >> 4));
  }

  private static <T> T pick(List<T> all, int number) {
    return all.get(number % all.size());
  }

  void inject(Fault fault, ClientProcess target) {
    world.journal.trace("FAULT", () -> fault + " at " + target);
    at(fault.millis(), () -> {});
    switch (fault.kind()) {
      case CRASH -> crash(fault, target);
      case CRASH_OF_ALL -> crashAll(fault);
      case RESTART -> restart(fault, target);
      case START -> world.start(stoppedSeat(fault));
      case PAUSE -> pause(target, fault.millis());
      case SLOW -> slowDown(target, world.plan.ttlMillis() * (1 + fault.detail() % 8) / 50, fault);
      case OUTAGE -> stopStore(fault);
      case RESTORE, FAILOVER -> rollBack(fault);
      case RECORD_LOST -> lose(electionOf(fault).name(), fault, fault.detail() % 2);
      case DELETED_AFTER_A_READ -> deleteAfterARead(fault, target);
      case HEARTBEAT_LOST -> lose(slotOf(fault), fault, fault.detail() % 3);
      case RESUBSCRIPTION -> target.subscription.restart(fault.millis());
      case WATCHES_BROKEN ->
          world.running().forEach(it -> it.subscription.breakWatches(fault.millis()));
      case HEARTBEATS_HIDDEN, HEARTBEATS_DENIED, HEARTBEAT_READS_FAIL -> impairHeartbeats(fault);
      case STALLED_QUERY -> stallQuery(fault, target);
      case LATE_READS -> target.seat.impairments().start(Kind.LATE_READS, fault.millis());
      case PARTITION, LATE_REPLIES, LATE_WRITES, NOTIFICATIONS_DELAYED, NOTIFICATIONS_LOST ->
          target.seat.impairments().start(fault.kind(), fault.millis());
      case WALL_JUMP ->
          jumpWallClock(
              pick(world.running(), fault.detail()), fault.detail() % 8 == 0 ? -300_000 : 300_000);
      case LOCK_LOST -> target.loseLock(fault.detail() % 256, fault.millis());
      case NEAR_MISS, NEAR_MISS_AFTER_RESTORE -> missNarrowly(fault, target);
      case RIVAL_REQUESTS -> {
        for (ClientProcess standby : standbysOf(target)) {
          at(
              untilHeartbeatMillis(fault, target),
              () -> call(standby, it -> it.touch(electionOf(fault).name())));
        }
      }
      case SLOT_THEFT -> {
        standbysOf(target).forEach(it -> jumpWallClock(it, 300_000));
        // The jump ends their sessions, and they rejoin.
        at(
            world.plan.ttlMillis() / 2,
            () -> call(target, it -> it.resign(electionOf(fault).name())));
      }
      case UNNOTICED_JOIN -> {
        target.seat.impairments().start(Kind.NOTIFICATIONS_LOST, fault.millis());
        world.start(stoppedSeat(fault));
      }
      default -> operate(fault, target);
    }
  }

  private void stopStore(Fault fault) {
    world.seats.forEach(it -> it.impairments().start(Kind.OUTAGE, fault.millis()));
    for (Plan.Election election : world.plan.elections()) {
      if (world.store.get(election.name()).hint().isPresent()) {
        Runnable check =
            () ->
                world.journal.reach(
                    Reached.QUIESCENT_OUTAGE_SURVIVED,
                    world
                        .leases
                        .leader(election.name())
                        .filter(it -> it.ttlNanos < fault.millis() * Scheduler.MILLI)
                        .isPresent());
        at(fault.millis(), check);
      }
    }
  }

  /** The affected process also sends a query, which may outlast the fault. */
  private void impairHeartbeats(Fault fault) {
    ClientProcess process = pick(world.running(), fault.detail());
    process.seat.impairments().start(fault.kind(), fault.millis());
    at(Math.max(0, fault.millis() - world.plan.ttlMillis() / 2), () -> ask(process, fault));
  }

  private void stallQuery(Fault fault, ClientProcess target) {
    ClientProcess monitor = world.running().getFirst();
    ask(monitor, fault);
    pause(monitor, target.ttlNanos / Scheduler.MILLI * 3 / 2);
    at(10, () -> target.subscription.restart(10));
  }

  private void ask(ClientProcess process, Fault fault) {
    if (process.isUp() && process.seat.machine().isRunning()) {
      world.queries.ask(process, Optional.of(electionOf(fault).name()), false);
    }
  }

  private void operate(Fault fault, ClientProcess target) {
    Plan.Election election = electionOf(fault);
    String name = election.name();
    Version record = world.store.get(name);
    long token = Math.max(1, record.lastToken());
    if (fault.kind() == Kind.UNNOTICED_REVOCATION) {
      target.seat.impairments().start(Kind.NOTIFICATIONS_LOST, fault.millis());
    } else if (fault.kind() == Kind.REVOCATION_DURING_RESUBSCRIPTION) {
      target.subscription.restart(20 + fault.millis() / 8);
    }
    List<ClientProcess> running = world.running();
    ClientProcess operator =
        pick(running, fault.detail() % 4 > 0 ? running.size() - 1 : fault.detail() >> 2);
    switch (fault.kind()) {
      case HAND_OVER -> {
        List<String> waiters = record.waiters();
        call(operator, it -> waiters.stream().limit(1).forEach(to -> it.handOver(name, to)));
      }
      case CONFIRM_DEAD -> {
        ClientProcess holder = world.processes.get(record.holder());
        if (holder != null && !holder.isUp() && !world.rollbacks.happenedSince(name, 0)) {
          call(operator, it -> it.confirmDead(name, token));
        }
      }
      case TOUCH -> call(operator, it -> it.touch(name));
      case RESIGNATION -> call(target, it -> it.resign(name));
      case CALL -> call(other(operator), it -> it.campaign(name, election.mode(), true));
      case OBSERVE -> call(other(operator), _ -> world.queries.observe(other(operator)));
      case HEARTBEAT_NAME ->
          call(other(operator), it -> it.campaign(slotOf(fault), Mode.AFTER_LEASE, false));
      default -> call(operator, it -> it.revoke(name, token));
    }
  }

  /** The first process is the monitor, which follows no election. */
  private ClientProcess other(ClientProcess process) {
    List<ClientProcess> running = world.running();
    return process.seat.number() > 0 ? process : running.getLast();
  }

  /** A request can be retried for two TTLs. */
  private void call(ClientProcess process, Consumer<Replica> request) {
    if (process.isUp()) {
      process.seat.machine().after(0, () -> request.accept(process.replica));
    }
  }

  private String slotOf(Fault fault) {
    return world.store.get(electionOf(fault).name()).slot().orElse(Version.HEARTBEATS + 0);
  }

  /** A stopped member, if there is one. */
  private Seat stoppedSeat(Fault fault) {
    List<Seat> stopped = world.seats.stream().filter(it -> !it.machine().isUp()).toList();
    return pick(stopped.isEmpty() ? world.seats : stopped, fault.detail());
  }

  private static boolean mayStop(ClientProcess process) {
    return process.isUp() && !process.seat.member().campaigns().isEmpty();
  }

  private void crash(Fault fault, ClientProcess target) {
    if (mayStop(target)) {
      target.crash(fault.detail() % 4 > 0);
      if ((fault.detail() >> 2) % 4 > 0) {
        at(fault.millis(), () -> world.start(target.seat));
      }
    }
  }

  private void crashAll(Fault fault) {
    world.running().stream().filter(Faults::mayStop).forEach(it -> it.crash(false));
    at(fault.millis(), () -> world.seats.forEach(world::start));
  }

  private void restart(Fault fault, ClientProcess target) {
    if (mayStop(target)) {
      call(target, Replica::close);
      at(
          fault.millis(),
          () -> {
            if (target.isUp()) {
              target.crash(true);
            }
            world.start(target.seat, Plan.longerTtl(world.plan.ttlMillis(), fault.detail()));
          });
    }
  }

  private void pause(ClientProcess target, long millis) {
    if (target.isUp()) {
      target.seat.machine().pause();
      at(millis, target.seat.machine()::resume);
    }
  }

  private void slowDown(ClientProcess target, long latencyMillis, Fault fault) {
    target.seat.impairments().slowNanos = latencyMillis * Scheduler.MILLI;
    target.seat.impairments().start(Kind.SLOW, fault.millis());
  }

  /** It resumes shortly before its deadline, while the others' calls and notifications are slow. */
  private void missNarrowly(Fault fault, ClientProcess target) {
    long ttlMillis = target.ttlNanos / Scheduler.MILLI;
    long silentMillis =
        (world.scheduler.now() - world.store.get(slotOf(fault)).sentNanos) / Scheduler.MILLI;
    long millis =
        ttlMillis * (80 + fault.detail() % 9) / 100 - Math.min(silentMillis, ttlMillis / 5);
    pause(target, millis);
    if (fault.kind() == Kind.NEAR_MISS_AFTER_RESTORE) {
      int changes = world.store.changes().size();
      standbysOf(target).stream()
          .limit(1)
          .forEach(it -> call(it, replica -> replica.touch(electionOf(fault).name())));
      at(
          millis - 1,
          () -> world.store.rollBack(world.store.changes().size() - changes, Rollback.RESTORE));
    }
    at(
        millis - ttlMillis / 10,
        () -> {
          for (ClientProcess other : world.running()) {
            if (other != target) {
              other.seat.impairments().start(Kind.NOTIFICATIONS_DELAYED, ttlMillis / 2);
              other.seat.impairments().slowNanos = other.ttlNanos / 9;
              other.seat.impairments().start(Kind.SLOW, ttlMillis / 2);
            }
          }
          at(ttlMillis / 2, () -> {});
        });
  }

  /** The time until the holder's next heartbeat is on its way, if that is punctual. */
  private long untilHeartbeatMillis(Fault fault, ClientProcess holder) {
    List<Long> sent =
        world.store.changes().stream()
            .map(VersionedStore.Change::after)
            .filter(it -> it.name.equals(slotOf(fault)) && it.writer.equals(holder.name))
            .map(it -> it.sentNanos)
            .toList();
    int last = sent.size() - 1;
    long nextNanos = last < 1 ? 0 : 2 * sent.get(last) - sent.get(last - 1);
    return Math.max(0, (nextNanos - world.scheduler.now()) / Scheduler.MILLI + 1);
  }

  private List<ClientProcess> standbysOf(ClientProcess holder) {
    return world.running().stream().filter(it -> it != holder && mayStop(it)).toList();
  }

  private void jumpWallClock(ClientProcess target, long millis) {
    if (target.seat.number() > 0) {
      target.wallJumped = true;
      target.wallOffsetMillis += millis;
    }
  }

  /** Goes back a few writes, a few rounds of renewals, or far. */
  private void rollBack(Fault fault) {
    int number = fault.detail() >> 4;
    int count =
        switch (fault.detail() % 4) {
          case 0 -> 1 + number % 3;
          case 1, 2 -> 1 + number % (4 * world.plan.elections().size() + 4);
          default -> world.store.changes().size() * number / 256;
        };
    world.store.rollBack(
        count, fault.kind() == Kind.FAILOVER ? Rollback.FAILOVER : Rollback.RESTORE);
    if (world.plan.watches() || (fault.detail() >> 2) % 2 == 0) {
      world.running().forEach(it -> it.subscription.restart(1 + fault.millis() / 8));
    }
  }

  private void deleteAfterARead(Fault fault, ClientProcess target) {
    String name = electionOf(fault).name();
    target.calls.afterNextRead.put(name, () -> lose(name, fault, 0));
    at(fault.millis(), () -> target.calls.afterNextRead.remove(name));
  }

  private void lose(String name, Fault fault, int variant) {
    Version current = world.store.get(name);
    Row garbage = new Row(fault.detail() + 1, 0, "", ByteBuffer.wrap(new byte[] {-1, -1, -1}));
    Version replacement =
        switch (variant) {
          case 0 -> Version.absent(name);
          case 1 -> world.store.at(name, current.sentNanos - fault.millis() * Scheduler.MILLI);
          default -> new Version(name, Optional.of(garbage), "", 0);
        };
    // Garbage in an election's record would be a fault that never ends: only an operator removes
    // it.
    if (variant < 2 || (current.heartbeat().isPresent() && !world.store.hasStoredElection(name))) {
      world.store.replace(List.of(replacement), Rollback.ONE_RECORD);
    }
  }
}
