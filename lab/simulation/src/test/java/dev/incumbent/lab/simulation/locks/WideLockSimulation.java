package dev.incumbent.lab.simulation.locks;

import static dev.incumbent.lab.simulation.runtime.Scheduler.MILLI;

import dev.incumbent.election.internal.LockNames;
import dev.incumbent.lab.simulation.renewals.LastRelease;
import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * A few processes lock a few keys of a wide group, so that keys return and change hands. Each seed
 * chooses some kinds of fault: lost and late messages, restores, failovers, crashes, paused
 * processes, and an operator's pauses, revocations, raised floors and removals. {@link LockJudge}
 * checks safety. Once the faults have ended, each key must be granted again (K-6).
 */
final class WideLockSimulation {
  /** A floor that is too far above the other keys for a client's guess to follow it. */
  static final long FAR_FLOOR = 1L << 41;

  /** The notes that an operator must be able to find. */
  static final List<String> NOTABLE_NOTES =
      List.of(LockNames.endNote(0, 3), LockNames.endNote(100, 0), "the application's own");

  private static final long FAULTS_END_NANOS = 1_500 * MILLI;
  private static final long RECOVERY_NANOS = 10 * LockProcess.TTL_MILLIS * MILLI;

  private enum Fault {
    RESTORE,
    FAILOVER,
    CRASH,
    PAUSED_PROCESS,
    PAUSED_ELECTION,
    REVOCATION,
    RAISED_FLOOR,
    REMOVAL
  }

  final long seed;
  final Optional<LastRelease> release;
  final Scheduler scheduler = new Scheduler();
  final Findings findings;
  final LockJudge judge;
  final LockStore store;
  final long pollMillis;

  private final SeededRandom random;
  private final List<String> keys;
  private final List<LockProcess> processes = new ArrayList<>();

  /** The keys that have not been granted since the faults ended. */
  private final TreeSet<String> unrecovered = new TreeSet<>();

  private final int lossesPerThousand;

  /** How many of a hundred holds are long, and how many leave a notable note. */
  private final int notablePercent;

  private int started;

  private WideLockSimulation(long seed, Optional<LastRelease> release, boolean traces) {
    this.seed = seed;
    this.release = release;
    random = SeededRandom.of(seed, "wide locks");
    findings = new Findings(scheduler, traces);
    judge = new LockJudge(findings, scheduler, processes);
    store = new LockStore(findings, judge);
    pollMillis = random.chance(75) ? 50 : 500;
    lossesPerThousand = random.chance(50) ? 0 : random.index(40);
    notablePercent = random.chance(50) ? 0 : 8;
    keys =
        IntStream.range(0, (int) random.between(1, 4))
            .mapToObj(it -> new LockNames.Stripe("group", it, true).election().value())
            .toList();
  }

  /**
   * Runs one seed.
   *
   * @param release if present, it runs in every third process
   */
  static Findings run(long seed, Optional<LastRelease> release, boolean traces) {
    WideLockSimulation world = new WideLockSimulation(seed, release, traces);
    try {
      world.run();
    } catch (RuntimeException e) {
      world.findings.require(false, "no exception", () -> e + " at " + e.getStackTrace()[1]);
    }
    return world.findings;
  }

  private void run() {
    for (long i = random.between(2, 3); i > 0; i--) {
      start();
    }
    for (Fault fault : Fault.values()) {
      for (long i = random.chance(30) ? random.between(1, 2) : 0; i > 0; i--) {
        scheduler.at(random.nextLong(FAULTS_END_NANOS), () -> inject(fault));
      }
    }
    for (long i = random.between(6, 18); i > 0; i--) {
      scheduler.at(random.nextLong(FAULTS_END_NANOS), this::call);
    }
    scheduler.runUntil(FAULTS_END_NANOS);
    unrecovered.addAll(keys);
    while (!unrecovered.isEmpty() && scheduler.now() < FAULTS_END_NANOS + RECOVERY_NANOS) {
      List.copyOf(unrecovered).forEach(this::recover);
      scheduler.runUntil(scheduler.now() + 200 * MILLI);
    }
    findings.require(unrecovered.isEmpty(), "K-6", () -> unrecovered + " cannot be locked");
  }

  private void start() {
    started++;
    boolean isReleased = release.isPresent() && Math.floorMod(seed + started, 3) == 0;
    LockProcess process = new LockProcess(this, started, isReleased);
    processes.add(process);
    process.replica.start();
    if (process.sweeps) {
      process.replica.sweep();
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.index(choices.size()));
  }

  /** Some callers give up. That also ends a hold that is running then. */
  private void call() {
    LockProcess process = any(processes);
    String key = any(keys);
    boolean onlyIfVacant = random.chance(25);
    process.machine.after(0, () -> process.replica.lock(key, onlyIfVacant));
    if (random.chance(20)) {
      process.machine.after(random.nextLong(300 * MILLI), () -> process.replica.unlock(key, ""));
    }
  }

  private void recover(String key) {
    LockProcess process = processes.getFirst();
    boolean isPaused = store.find(key).filter(it -> it.decode().isPaused()).isPresent();
    process.machine.after(
        0,
        () -> {
          if (isPaused) {
            process.replica.touch(key);
          }
          process.replica.lock(key, false);
        });
  }

  void onGranted(LockProcess process, Belief belief) {
    judge.onGranted(process, belief);
    unrecovered.remove(belief.election());
    boolean hasFaults = scheduler.now() < FAULTS_END_NANOS;
    long longest =
        hasFaults && random.chance(notablePercent) ? 1_500 : random.chance(90) ? 10 : 150;
    String note = random.chance(notablePercent) ? any(NOTABLE_NOTES) : LockNames.endNote(5, 0);
    process.machine.after(
        random.between(3, longest) * MILLI, () -> process.replica.unlock(belief.election(), note));
  }

  /** Whether to lose or delay a message. */
  boolean losesMessage() {
    return scheduler.now() < FAULTS_END_NANOS && random.index(1_000) < lossesPerThousand;
  }

  /**
   * Unread grants are few, and can be late for longer than other writes, so they get more faults.
   */
  boolean breaksUnreadGrant() {
    return scheduler.now() < FAULTS_END_NANOS && random.index(200) < lossesPerThousand;
  }

  void notifyAllOf(String key) {
    for (LockProcess process : processes) {
      if (!losesMessage()) {
        process.machine.after(process.latencyNanos(), () -> process.replica.onChanged(key));
      }
    }
  }

  private void inject(Fault fault) {
    LockProcess process = any(processes);
    String key = any(keys);
    findings.trace(process, () -> fault + " " + key);
    long token = store.find(key).map(it -> it.row().token()).orElse(1L);
    Executor operator = action -> process.machine.after(0, action);
    switch (fault) {
      case RESTORE, FAILOVER -> rollBack(fault == Fault.FAILOVER, process, key);
      case CRASH -> {
        process.machine.crash();
        judge.onCrash(process);
        processes.remove(process);
        start();
      }
      case PAUSED_PROCESS -> pause(process);
      case PAUSED_ELECTION -> {
        operator.execute(() -> process.replica.pause(key));
        process.machine.after(random.nextLong(500 * MILLI), () -> process.replica.touch(key));
      }
      case REVOCATION -> operator.execute(() -> process.replica.revoke(key, Math.max(1, token)));
      case RAISED_FLOOR -> {
        long floor = token + (random.chance(50) ? random.between(1, 200) : FAR_FLOOR);
        operator.execute(() -> process.replica.raiseFloor(key, floor));
        if (random.chance(50)) {
          // The raise leaves a note, and only a removal lets the record become plain again.
          process.machine.after(20 * MILLI, () -> process.replica.remove(key));
        }
      }
      case REMOVAL -> operator.execute(() -> process.replica.remove(key));
    }
  }

  /**
   * Holds are short, so half of the rollbacks are aimed at one: its holder is paused, and a rival
   * gives up on it before the rollback, and calls again afterwards.
   */
  private void rollBack(boolean isFailover, LockProcess holder, String key) {
    if (random.chance(50)) {
      store.rollBack(random.index(12), isFailover);
      return;
    }
    LockProcess rival = any(processes);
    holder.machine.after(0, () -> holder.replica.lock(key, false));
    scheduler.after(random.between(4, 10) * MILLI, () -> pause(holder));
    if (random.chance(60)) {
      rival.machine.after(10 * MILLI, () -> rival.replica.lock(key, false));
      rival.machine.after(25 * MILLI, () -> rival.replica.unlock(key, ""));
    }
    scheduler.after(40 * MILLI, () -> store.rollBack((int) random.between(1, 5), isFailover));
    rival.machine.after(random.between(40, 500) * MILLI, () -> rival.replica.lock(key, false));
  }

  private void pause(LockProcess process) {
    process.machine.pause();
    scheduler.after(random.nextLong(1_500 * MILLI), process.machine::resume);
  }
}
