package dev.incumbent.lab.simulation.locks;

import static dev.incumbent.lab.simulation.runtime.Scheduler.MILLI;

import dev.incumbent.election.internal.LockNames;
import dev.incumbent.lab.simulation.renewals.host.CurrentReplica;
import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.renewals.port.Replica.CallFailure;
import dev.incumbent.lab.simulation.renewals.port.Row;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/** One process from its start to its crash, with its connection to the store. */
final class LockProcess implements Surroundings {
  static final long TTL_MILLIS = 1_000;
  static final long TIMEOUT_NANOS = TTL_MILLIS * MILLI / 4;

  final String name;
  final boolean isReleased;
  final SimMachine machine;
  final Replica replica;

  /** Whether a call may be the sweep's, from which the client learns nothing of the record. */
  final boolean sweeps;

  /** The server of the first reply to a read. */
  int firstServer = Integer.MAX_VALUE;

  private final WideLockSimulation world;
  private final SeededRandom random;
  private final Set<Long> openCalls = new HashSet<>();
  private final Map<String, Write> lastWritten = new HashMap<>();
  private final Map<String, Long> seenTokens = new HashMap<>();
  private long wakeUpNanos = Long.MAX_VALUE;

  LockProcess(WideLockSimulation world, int number, boolean isReleased) {
    this.world = world;
    this.isReleased = isReleased;
    name = (isReleased ? "old" : "new") + number + LockNames.CANDIDATE_SUFFIX;
    random = SeededRandom.of(world.seed, name);
    sweeps = random.chance(15);
    SimClock clock =
        new SimClock(world.scheduler, random.nextLong(), random.between(-4_000, 4_000), 0);
    machine = new SimMachine(number, name, world.scheduler, clock);
    machine.start();
    var settings =
        new Replica.Settings(
            name,
            TTL_MILLIS,
            world.pollMillis,
            true,
            false,
            false,
            true,
            false,
            OptionalInt.empty());
    replica =
        isReleased
            ? world.release.orElseThrow().newReplica(settings, this)
            : new CurrentReplica(settings, this);
  }

  /** The last write that it knows to have taken effect. */
  Optional<Write> lastSaw(String key) {
    return Optional.ofNullable(lastWritten.get(key));
  }

  /** Only writes show what the client knows, because a read may be a ping. */
  private void wrote(Write write) {
    if (!sweeps) {
      lastWritten.put(write.key(), write);
      seenTokens.merge(write.key(), write.row().token(), Math::max);
    }
  }

  @Override
  public void read(long call, String key) {
    send(
        call,
        CallFailure.NO_EFFECT,
        world.losesMessage(),
        () -> {
          Optional<Write> found = world.store.find(key);
          int server = world.store.server();
          reply(
              call,
              () -> {
                trace(() -> "has read " + found);
                firstServer = firstServer == Integer.MAX_VALUE ? server : firstServer;
                replica.onRead(call, found.map(Write::row), Integer.toString(server));
              });
        });
  }

  @Override
  public void write(
      long call, String key, long ifVersion, Row next, Optional<String> server, boolean quiet) {
    write(call, key, OptionalLong.of(ifVersion), next, server, quiet);
  }

  @Override
  public void writeUnread(long call, String key, Row next, Optional<String> server, boolean quiet) {
    write(call, key, OptionalLong.empty(), next, server, quiet);
  }

  private void write(
      long call,
      String key,
      OptionalLong ifVersion,
      Row next,
      Optional<String> server,
      boolean quiet) {
    long seenToken = seenTokens.getOrDefault(key, 0L);
    Write write =
        new Write(this, key, ifVersion, next, server, quiet, world.scheduler.now(), seenToken);
    send(
        call,
        CallFailure.OUTCOME_UNKNOWN,
        write.isUnread() ? world.breaksUnreadGrant() : world.losesMessage(),
        () -> {
          boolean isDone = world.store.compareAndSet(write);
          if (isDone && !quiet) {
            world.notifyAllOf(key);
          }
          reply(
              call,
              () -> {
                if (isDone) {
                  wrote(write);
                }
                replica.onWritten(call, isDone);
              });
        });
  }

  @Override
  public void list(long call, String prefix, String after, int limit) {
    send(
        call,
        CallFailure.NO_EFFECT,
        world.losesMessage(),
        () -> {
          List<String> held = world.store.heldAfter(after).stream().limit(limit).toList();
          reply(call, () -> replica.onListed(call, held));
        });
  }

  /** A call that times out, or whose process has crashed, can still arrive. */
  private void send(long call, CallFailure onTimeout, boolean breaks, Runnable atStore) {
    openCalls.add(call);
    if (world.losesMessage()) {
      answer(call, latencyNanos(), () -> fail(call, CallFailure.NO_EFFECT));
      return;
    }
    if (breaks) {
      // The connection breaks, but the statement is still under way.
      answer(call, latencyNanos(), () -> fail(call, onTimeout));
      world.scheduler.after(random.nextLong(2 * TIMEOUT_NANOS), atStore);
      return;
    }
    world.scheduler.after(latencyNanos(), atStore);
    answer(call, TIMEOUT_NANOS, () -> fail(call, onTimeout));
  }

  private void reply(long call, Runnable completion) {
    if (!world.losesMessage()) {
      answer(call, latencyNanos(), completion);
    }
  }

  private void answer(long call, long afterNanos, Runnable completion) {
    machine.after(
        afterNanos,
        () -> {
          if (openCalls.remove(call)) {
            completion.run();
          }
        });
  }

  private void fail(long call, CallFailure failure) {
    trace(() -> "a call fails: " + failure);
    replica.onFailed(call, failure);
  }

  long latencyNanos() {
    return random.between(MILLI / 10, world.losesMessage() ? 2 * TIMEOUT_NANOS : 3 * MILLI);
  }

  @Override
  public long nanos() {
    return machine.clock().nanos();
  }

  @Override
  public long wallMillis() {
    return machine.clock().wallMillis();
  }

  @Override
  public long nextRandom() {
    return random.nextLong();
  }

  @Override
  public void wakeAt(long nanos) {
    long realNanos = Math.max(machine.clock().realTimeAt(nanos), world.scheduler.now());
    if (realNanos < wakeUpNanos) {
      wakeUpNanos = realNanos;
      machine.at(
          realNanos,
          () -> {
            if (wakeUpNanos == realNanos) {
              wakeUpNanos = Long.MAX_VALUE;
              replica.onWakeUp();
            }
          });
    }
  }

  @Override
  public void soon(Runnable task) {
    machine.after(random.between(MILLI / 10, 2 * MILLI), task);
  }

  @Override
  public void trace(Supplier<String> line) {
    world.findings.trace(name, line);
  }

  @Override
  public void onGranted(Belief belief) {
    world.onGranted(this, belief);
  }

  @Override
  public void onRenewed() {
    world.judge.checkOverlaps();
  }

  @Override
  public void onEnded(Belief belief) {
    world.judge.onEnded(this, belief);
  }

  @Override
  public void onDenial(Optional<String> cause) {
    trace(() -> "denial: " + cause);
  }

  @Override
  public void watch(String key, boolean on) {
    throw new UnsupportedOperationException("this store has no watches");
  }

  @Override
  public void probe(long call, List<Long> locks) {
    throw new UnsupportedOperationException("a lock has no fast failover");
  }

  @Override
  public boolean fenceConfirms(Belief belief) {
    throw new UnsupportedOperationException("a lock does not survive outages");
  }

  @Override
  public String toString() {
    return name;
  }
}
