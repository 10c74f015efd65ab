package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimApplication.Role;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Crashes processes so that their entries stay in a record, and checks the time bound of L-1. It
 * runs on a store after all faults have healed, so nothing else can explain a delay.
 *
 * <p>Each schedule starts with a holder, and a standby in a crash loop. Then the holder crashes,
 * and only one kind of process is left to clean up: a live standby, short-lived callers, or an
 * operator. Then a sweep frees a lock, and a failover loses the grant of a wide key.
 */
public final class DeadProcessScenario {
  private static final long STEP_MILLIS = 10;
  private static final long SWEEP_MILLIS = 5_000;

  /** The allowance for the store calls and messages of one step. */
  private static final long SLACK_MILLIS = 250;

  /** On a store with stale reads, half of the polls are stale, so more of them are needed. */
  private static final int POLLS_IF_STALE = 12;

  private final SimWorld world;
  private final SimScenario.Shape shape;
  private final SimScenario.StoreShape store;
  private final SeededRandom random;
  private final ElectionName election = SimApplication.electionName(0);
  private final SimProcess holder;
  private final SimProcess other;

  public DeadProcessScenario(SimWorld world, SeededRandom random) {
    this.world = world;
    this.random = random;
    shape = world.scenario.shape();
    store = shape.store().orElseThrow();
    // The first process may be the preferred candidate, which would take over if it were the
    // standby.
    holder = world.processes.get(0);
    other = world.processes.get(1);
  }

  /** Runs one schedule; afterwards every process is a candidate again. */
  public void run() {
    world.trace.record("world", () -> "processes die");
    crashAll();
    long skewMillis = setWallClocks();
    holder.start();
    await(
        "a holder",
        20 * shape.ttlMillis(),
        () -> client(holder).application().leads(election.value()));
    crashLoop();
    switch (random.index(4)) {
      case 0 -> standbyTakesOver();
      case 1 -> callersTakeOver(skewMillis);
      case 2 -> operatorRevokes();
      default -> operatorRemoves();
    }
    if (!store.staleReads()) {
      sweepFreesALock(skewMillis);
      failoverLosesAWideGrant();
    }
    crashAll();
    world.processes.forEach(SimProcess::start);
  }

  /**
   * Skews the other process's wall clock against the holder's. Returns how far it is behind, or 0.
   */
  private long setWallClocks() {
    long skewMillis = random.between(-2 * shape.ttlMillis(), shape.ttlMillis());
    long targetMillis = holder.machine().clock().read().wallMillis() - skewMillis;
    SimClock clock = other.machine().clock();
    clock.shiftWallClock(targetMillis - clock.read().wallMillis());
    return Math.max(0, skewMillis);
  }

  private void crashLoop() {
    for (long restarts = random.between(0, 24); restarts > 0; restarts--) {
      world.tally.count(Exercised.STANDBY_CRASH_LOOP);
      joinAsStandby();
      other.crash(false);
    }
  }

  private void joinAsStandby() {
    other.start();
    await(
        "a standby in the queue",
        20 * shape.ttlMillis(),
        () ->
            view().stream()
                .flatMap(it -> it.queue().stream())
                .anyMatch(it -> client(other).session().equals(Optional.of(it.session()))));
  }

  private void standbyTakesOver() {
    joinAsStandby();
    FencingToken deadToken = crashHolder();
    await(
        "a standby's takeover",
        takeoverBoundMillis() + lockDelayMillis(),
        () -> hasLeaderAfter(deadToken));
  }

  /** Each caller exits as soon as it is rejected, and the next one starts a little later. */
  private void callersTakeOver(long skewMillis) {
    world.tally.count(Exercised.SHORT_LIVED_CALLERS);
    FencingToken deadToken = crashHolder();
    long gapMillis = random.between(STEP_MILLIS, shape.ttlMillis() / 2);
    long callMillis = gapMillis + shape.ttlMillis() / 2 + pollsMillis();
    long overdueMillis = shape.ttlMillis() + skewMillis + callMillis;
    long delayMillis = shape.lockDelayMillis() == 0 ? 0 : 2 * lockDelayMillis() + callMillis;
    await(
        "a short-lived caller's takeover",
        overdueMillis + takeoverBoundMillis() + delayMillis,
        () -> {
          if (other.client() == null) {
            other.start(Role.CALLER);
          } else if (client(other).application().candidacies().isEmpty()) {
            other.crash(true);
            advance(gapMillis);
          }
          return hasLeaderAfter(deadToken);
        });
  }

  /** A stale read that shows no record rejects the request (S-10), so the operator retries it. */
  private void operatorRevokes() {
    world.tally.count(Exercised.OPERATOR_ALONE);
    FencingToken deadToken = crashHolder();
    other.start(Role.OPERATOR);
    AtomicBoolean due = new AtomicBoolean(true);
    await(
        "the end of a revoked leadership",
        takeoverBoundMillis(),
        () -> {
          if (due.getAndSet(false)) {
            client(other)
                .application()
                .calls()
                .change(
                    client(other),
                    new Operation.Revoke(election, deadToken),
                    reply -> due.set(store.staleReads() && isRejection(reply)));
          }
          return token().isEmpty();
        });
  }

  private static boolean isRejection(OperationResult reply) {
    return reply instanceof OperationResult.Failed failed
        && failed.failure().code() != FailureCode.OUTCOME_UNKNOWN;
  }

  /** A removal is rejected during a lock delay, so the operator retries it. */
  private void operatorRemoves() {
    world.tally.count(Exercised.OPERATOR_ALONE);
    crashHolder();
    other.start(Role.OPERATOR);
    long delayMillis = shape.lockDelayMillis() == 0 ? 0 : lockDelayMillis() + shape.ttlMillis();
    await(
        "a removal",
        takeoverBoundMillis() + shape.ttlMillis() + pollsMillis() + delayMillis,
        () -> {
          if (!client(other).application().calls().hasPendingChange()) {
            request(new Operation.Remove(election));
          }
          return view().isEmpty();
        });
  }

  /** The holder stays alive behind a partition, so an early expiry violates I7. */
  private void sweepFreesALock(long skewMillis) {
    world.tally.count(Exercised.LOCK_SWEPT);
    restartWithoutCampaigns();
    ((PrivateNode) client(other).transport()).sweepLocks();
    ElectionName key = acquire(holder, 0);
    advance(random.between(0, 2 * SWEEP_MILLIS));
    world.network.cut(holder.machine(), records().machine());
    await(
        "a sweep",
        SWEEP_MILLIS + shape.ttlMillis() * 5 / 4 + skewMillis + pollsMillis(),
        () -> records().read(key).orElseThrow().holder().isEmpty());
    world.network.heal(holder.machine(), records().machine());
  }

  /** The other process has read only another key. If it does not wait, it violates I7. */
  private void failoverLosesAWideGrant() {
    world.tally.count(Exercised.WIDE_GRANT_LOST);
    restartWithoutCampaigns();
    acquire(other, 1);
    int replicated = records().changeCount();
    acquire(holder, 2);
    world.network.cut(holder.machine(), records().machine());
    records().failOver(replicated);
    advance(random.between(0, shape.ttlMillis()));
    acquire(other, 2);
    crashAll();
    world.network.heal(holder.machine(), records().machine());
  }

  private void restartWithoutCampaigns() {
    crashAll();
    holder.start(Role.OPERATOR);
    other.start(Role.OPERATOR);
  }

  private ElectionName acquire(SimProcess process, int key) {
    SimApplication application = client(process).application();
    ElectionName name = SimApplication.electionName(SimApplication.FIRST_WIDE + key);
    application.campaign(SimApplication.FIRST_WIDE + key);
    await("a wide key", 20 * shape.ttlMillis(), () -> application.leads(name.value()));
    return name;
  }

  private SimStore records() {
    return (SimStore) world.coordinator;
  }

  /**
   * The bound of L-1: the lease, two turns however many waiters are dead, and the polls that detect
   * it.
   */
  private long takeoverBoundMillis() {
    return shape.ttlMillis() + 2 * turnMillis() + pollsMillis();
  }

  private long lockDelayMillis() {
    return shape.lockDelayMillis() == 0 ? 0 : shape.lockDelayMillis() + 2 * turnMillis();
  }

  private long turnMillis() {
    return Math.min(Math.max(3 * store.pollMillis(), 100), shape.ttlMillis() / 4);
  }

  private long pollsMillis() {
    long pollMillis =
        Math.max(store.pollMillis(), store.pushesChanges() ? shape.ttlMillis() / 4 : 0);
    return pollMillis * (store.staleReads() ? POLLS_IF_STALE : 1) + SLACK_MILLIS;
  }

  private void request(Operation operation) {
    client(other).application().calls().change(client(other), operation);
  }

  private FencingToken crashHolder() {
    FencingToken token = token().orElseThrow(() -> violation("the live holder lost its lease"));
    holder.crash(false);
    return token;
  }

  private void crashAll() {
    world.processes.forEach(process -> process.crash(false));
  }

  private boolean hasLeaderAfter(FencingToken deadToken) {
    return token().filter(it -> it.compareTo(deadToken) > 0).isPresent();
  }

  private Optional<FencingToken> token() {
    return view().flatMap(ElectionView::holder).map(ElectionView.Holder::token);
  }

  private Optional<ElectionView> view() {
    return world.coordinator.election(election);
  }

  private static SimClient client(SimProcess process) {
    return Objects.requireNonNull(process.client());
  }

  private void await(String what, long boundMillis, BooleanSupplier condition) {
    // Clocks run up to half a percent slow.
    long untilNanos = world.scheduler.now() + (boundMillis + boundMillis / 100) * Scheduler.MILLI;
    while (!condition.getAsBoolean()) {
      if (world.scheduler.now() >= untilNanos) {
        throw violation(what + " took more than " + boundMillis + " ms");
      }
      advance(STEP_MILLIS);
    }
  }

  private void advance(long millis) {
    world.runUntil(world.scheduler.now() + millis * Scheduler.MILLI);
  }

  private ViolationException violation(String what) {
    return new ViolationException("L-1", what + ": " + view());
  }
}
