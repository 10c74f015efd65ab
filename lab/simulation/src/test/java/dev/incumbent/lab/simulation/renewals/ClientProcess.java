package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.renewals.port.Row;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One run of a member's process, from its start to its crash. It records what it was shown. */
final class ClientProcess implements Surroundings {
  interface Listener {
    void onGranted(ClientProcess process, Belief belief);

    void onRenewed(ClientProcess process);

    void onEnded(ClientProcess process, Belief belief);
  }

  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  final String name;
  final Seat seat;
  final long ttlNanos;
  final Replica replica;
  final StoreCalls calls;
  final Subscription subscription;
  final List<Belief> beliefs = new ArrayList<>();

  /** The wall clock follows real time, whatever the monotonic clock's rate. */
  long wallOffsetMillis;

  /** While this is positive, a read may be a query's, from which a client learns nothing. */
  int openQueries;

  /** Whether it shares renewals by reading its records, and so depends on no notification. */
  final boolean polls;

  /** Whether it runs the last release, which can miss the loss of a quiescent record. */
  final boolean isReleased;

  boolean wallJumped;
  boolean hasLostLock;
  OptionalLong crashedNanos = OptionalLong.empty();

  private final Environment environment;
  private final Listener listener;
  private final SimMachine machine;
  private final Link link;
  private final SeededRandom random;
  private final long lock;
  private final TreeMap<String, Version> lastSeen = new TreeMap<>();
  private final TreeMap<String, Version> lastShown = new TreeMap<>();
  private final TreeMap<String, Version> lastFollowed = new TreeMap<>();
  private final TreeMap<String, TreeSet<Long>> changeSeenNanos = new TreeMap<>();
  private long lockedNanos;
  private long lockLosses;
  private long wakeUpNanos = Long.MAX_VALUE;

  ClientProcess(
      Environment environment,
      Seat seat,
      Replica.Settings settings,
      BiFunction<Replica.Settings, Surroundings, Replica> release,
      boolean isReleased,
      Listener listener) {
    this.environment = environment;
    this.seat = seat;
    this.listener = listener;
    this.isReleased = isReleased;
    polls = settings.polls();
    name = settings.name();
    ttlNanos = settings.ttlMillis() * Scheduler.MILLI;
    machine = seat.machine();
    random = environment.random(name);
    lock = random.nextLong();
    wallOffsetMillis = random.between(-50, 50);
    replica = release.apply(settings, this);
    link = new Link(name, environment, seat, () -> replica);
    calls = new StoreCalls(link, ttlNanos / 4, this::onSeen);
    subscription =
        new Subscription(
            link,
            environment.plan.notificationsOf(seat),
            !isReleased && !environment.plan.polls(),
            this::onCarried);
  }

  boolean isUp() {
    return crashedNanos.isEmpty();
  }

  void crash(boolean freesLock) {
    trace(() -> "CRASHES");
    crashedNanos = OptionalLong.of(environment.scheduler.now());
    environment.store.unsubscribe(subscription);
    machine.crash();
    link.close();
    List.copyOf(beliefs).forEach(this::onEnded);
    if (freesLock) {
      hasLostLock = true;
      environment.heldLocks.remove(lock);
    }
  }

  /** From when no renewal may extend a lease whose quiescent record was lost at that time. */
  long mustNoticeNanos(String record, long lostNanos) {
    return polls ? lostNanos : subscription.noticeNanos(record, lostNanos, ttlNanos);
  }

  void acquireLock() {
    environment.heldLocks.add(lock);
    lockedNanos = environment.scheduler.now();
    replica.onLockChanged(OptionalLong.of(lock), isLockBorrowed());
  }

  /** The lock's connection is reset. The process notices that, and later reconnects. */
  void loseLock(long noticeMillis, long regainMillis) {
    if (isUp() && environment.heldLocks.remove(lock)) {
      hasLostLock = true;
      lockLosses++;
      machine.after(
          noticeMillis * Scheduler.MILLI,
          () -> {
            replica.onLockChanged(OptionalLong.empty(), isLockBorrowed());
            machine.after(regainMillis * Scheduler.MILLI, this::acquireLock);
          });
    }
  }

  /** Whether it has held its lock for the backoff, and then long enough for others to see it. */
  boolean mustAdvertiseLock() {
    long backoffNanos = isLockBorrowed() ? (1_000L << lockLosses) * Scheduler.MILLI : 0;
    return environment.heldLocks.contains(lock)
        && environment.scheduler.now() - lockedNanos > backoffNanos + ttlNanos;
  }

  private boolean isLockBorrowed() {
    return environment.plan.watches();
  }

  private void onSeen(Version version) {
    Version before = lastShown.put(version.name, version);
    // A query can read a change that the client follows only once its own call has ended.
    Version followed =
        calls.isCalling(version.name) ? null : lastFollowed.put(version.name, version);
    if (Stream.of(before, followed).anyMatch(it -> it != null && it.number() != version.number())) {
      changeSeenNanos
          .computeIfAbsent(version.name, _ -> new TreeSet<>())
          .add(environment.scheduler.now());
    }
    if (openQueries == 0) {
      lastSeen.put(version.name, version);
    } else {
      lastSeen.remove(version.name);
    }
  }

  /** A client that does not accept a carried record must read it. */
  private void onCarried(Version version) {
    if (!calls.isCalling(version.name)) {
      onSeen(version);
      boolean isHeartbeat = version.name.startsWith(Version.HEARTBEATS);
      environment.journal.reached.add(
          isHeartbeat ? Reached.HEARTBEAT_CARRIED : Reached.RECORD_CARRIED);
    }
  }

  /** When it last saw that record change before the given time, or 0 if it never did. */
  long changeSeenNanos(String record, long beforeNanos) {
    Long nanos = changeSeenNanos.getOrDefault(record, new TreeSet<>()).lower(beforeNanos);
    return nanos == null ? 0 : nanos;
  }

  /** Whether a rollback has removed the version of that record that it was last shown. */
  boolean knowsLostVersion(Version current) {
    return lastShown.getOrDefault(current.name, current).index() > current.index();
  }

  boolean hasSeen(String record) {
    return lastSeen.containsKey(record);
  }

  boolean lastSaw(Version version) {
    return lastSeen.get(version.name) == version;
  }

  @Override
  public long nanos() {
    if (!isUp()) {
      throw new IllegalStateException(name + " runs after its crash");
    }
    return machine.clock().nanos();
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + wallOffsetMillis + environment.scheduler.now() / Scheduler.MILLI;
  }

  @Override
  public long nextRandom() {
    return random.nextLong();
  }

  @Override
  public void wakeAt(long nanos) {
    long realNanos = Math.max(machine.clock().realTimeAt(nanos), environment.scheduler.now());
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
    machine.after(random.between(1, 20) * Scheduler.MILLI, task);
  }

  @Override
  public void trace(Supplier<String> line) {
    environment.journal.trace(name, line);
  }

  @Override
  public void read(long call, String record) {
    calls.read(call, record);
  }

  @Override
  public void write(
      long call, String record, long ifVersion, Row next, Optional<String> server, boolean quiet) {
    calls.write(call, record, ifVersion, next, server, quiet);
  }

  @Override
  public void list(long call, String prefix, String after, int limit) {
    calls.list(call, prefix, after, limit);
  }

  @Override
  public void watch(String record, boolean on) {
    subscription.watch(record, on);
  }

  @Override
  public void probe(long call, List<Long> locks) {
    Set<Long> held = new TreeSet<>(locks);
    held.retainAll(environment.heldLocks);
    machine.after(Scheduler.MILLI, () -> replica.onProbed(call, held));
  }

  @Override
  public boolean fenceConfirms(Belief belief) {
    return environment.claims.get(belief.election()) == belief;
  }

  @Override
  public void onGranted(Belief belief) {
    beliefs.add(belief);
    environment.claims.put(belief.election(), belief);
    listener.onGranted(this, belief);
  }

  @Override
  public void onRenewed() {
    listener.onRenewed(this);
  }

  @Override
  public void onEnded(Belief belief) {
    beliefs.remove(belief);
    listener.onEnded(this, belief);
  }

  @Override
  public void onDenial(Optional<String> cause) {
    trace(() -> "denial: " + cause);
    environment.journal.reach(
        Reached.HEARTBEAT_DENIAL_REPORTED,
        cause.isPresent() && seat.impairments().has(Fault.Kind.HEARTBEATS_HIDDEN));
  }

  @Override
  public String toString() {
    return name;
  }
}
