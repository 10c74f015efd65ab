package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.store.LivenessLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The database that lends its liveness locks to a store (L-1). No fault of the store affects it,
 * and it has its own: resets that their owner notices late or that only it notices, failovers, and
 * slow or failed probes.
 */
final class SimLockServer {
  /** The grace period of 120 ms, on the fastest simulated clock. */
  private static final long MIN_GRACE_NANOS = 90 * Scheduler.MILLI;

  private final SimEnvironment environment;
  private final SeededRandom random;
  private final SeededRandom halfOpen;
  private final List<LockClient> clients = new ArrayList<>();
  private final Set<Long> held = new TreeSet<>();
  private int server;
  private boolean borrowed = true;

  SimLockServer(SimEnvironment environment) {
    this.environment = environment;
    random = environment.random("liveness locks");
    halfOpen = environment.random("half-open lock sessions");
    environment.scheduler.after(withinALease(), this::injectFault);
  }

  void setBorrowed(boolean value) {
    borrowed = value;
  }

  LockClient connect(SimMachine machine, Consumer<StoreEvent> node) {
    LockClient client = new LockClient(clients.size() + 1L, machine, node);
    clients.add(client);
    client.reconnect();
    return client;
  }

  private void injectFault() {
    if (environment.faultFree || clients.isEmpty()) {
      return;
    }
    if (random.chance(15)) {
      server++;
      clients.forEach(LockClient::reset);
    } else {
      clients.stream().filter(_ -> random.chance(20)).forEach(LockClient::reset);
    }
    environment.scheduler.after(4 * withinALease(), this::injectFault);
  }

  private long withinALease() {
    return random.between(1, environment.scenario.shape().ttlMillis()) * Scheduler.MILLI;
  }

  private long delay(int percentSlow) {
    return !environment.faultFree && random.chance(percentSlow) ? withinALease() : Scheduler.MILLI;
  }

  /** One process's lock and probes, and what those probes allow it to conclude. */
  final class LockClient {
    private final SimMachine machine;
    private final Consumer<StoreEvent> node;
    private final TreeMap<Long, Integer> seenHeldOn = new TreeMap<>();
    private final TreeMap<Long, Long> freeSinceNanos = new TreeMap<>();
    private final Set<Long> suspects = new TreeSet<>();
    private long key;
    private boolean crashed;

    private LockClient(long key, SimMachine machine, Consumer<StoreEvent> node) {
      this.key = key;
      this.machine = machine;
      this.node = node;
    }

    private void reset() {
      if (held.remove(key) && !crashed) {
        environment.tally.count(Exercised.LIVENESS_LOCK_LOST);
        if (halfOpen.chance(25)) {
          abandonKey();
        }
        machine.after(delay(40), this::reconnect);
      }
    }

    /** The server keeps the old session for a while, so the client continues with a new key. */
    private void abandonKey() {
      long old = key;
      held.add(old);
      long millis = halfOpen.between(1, 4 * environment.scenario.shape().ttlMillis());
      environment.scheduler.after(millis * Scheduler.MILLI, () -> held.remove(old));
      key += 1L << 32;
    }

    private void reconnect() {
      node.accept(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), borrowed));
      machine.after(
          delay(30),
          () -> {
            held.add(key);
            node.accept(
                new StoreEvent.LockChanged(OptionalLong.of(key), Optional.empty(), borrowed));
          });
    }

    void onCrash(boolean closesConnections) {
      crashed = true;
      if (closesConnections) {
        held.remove(key);
      }
    }

    void probe(StoreAction.ProbeLocks action) {
      StoreEvent reply = new StoreEvent.LocksProbed(action.call(), answer(action.keys()));
      machine.after(delay(1), () -> node.accept(reply));
    }

    private Optional<LivenessLocks.Probe> answer(List<Long> keys) {
      if (!environment.faultFree && random.chance(1)) {
        seenHeldOn.clear();
        return Optional.empty();
      }
      long now = environment.scheduler.now();
      Set<Long> found = new TreeSet<>();
      for (long lock : keys) {
        if (held.contains(lock)) {
          found.add(lock);
          seenHeldOn.put(lock, server);
          freeSinceNanos.remove(lock);
        } else if (seenHeldOn.getOrDefault(lock, -1) == server
            && now - freeSinceNanos.computeIfAbsent(lock, _ -> now) >= MIN_GRACE_NANOS) {
          suspects.add(lock);
        }
      }
      return Optional.of(new LivenessLocks.Probe("database " + server, found));
    }

    /** It stays true, because the write that follows a suspicion can be delayed. */
    boolean maySuspect(long lock) {
      return suspects.contains(lock);
    }
  }
}
