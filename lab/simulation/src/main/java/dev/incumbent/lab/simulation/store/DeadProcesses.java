package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.client.SimStanding;
import dev.incumbent.lab.simulation.client.SimStanding.Role;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimClock;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Schedules in which processes die and leave their entries in a record, with L-1 as a checked
 * bound. They run in a calm world over a store, where nothing else can explain a delay.
 *
 * <p>Each starts with a holder and a standby that crashes in a loop. Then the holder crashes, and
 * only one kind of process is left to clean up: a live standby, short-lived callers, or an
 * operator.
 */
public final class DeadProcesses {
  private static final long STEP_MILLIS = 10;

  /** For the calls and messages that a step takes. */
  private static final long SLACK_MILLIS = 250;

  /** Half of the reads are stale where they may be, so more of them are needed. */
  private static final int POLLS_IF_STALE = 12;

  private final SimWorld world;
  private final SimScenario.Shape shape;
  private final SimScenario.RecordShape store;
  private final Draw draw;
  private final ElectionName election = SimStanding.election(0);
  private final SimReplica holder;
  private final SimReplica other;

  public DeadProcesses(SimWorld world, Draw draw) {
    this.world = world;
    this.draw = draw;
    shape = world.scenario.shape();
    store = shape.records().orElseThrow();
    // The first process may be a preferred one, which as a standby would take over.
    holder = world.processes.get(0);
    other = world.processes.get(1);
  }

  /** Runs one schedule; afterwards every process is a candidate again. */
  public void run() {
    world.trace.line("world", 4, () -> "processes die");
    crashAll();
    long skewMillis = setWallClocks();
    holder.start();
    await(
        "a holder",
        20 * shape.ttlMillis(),
        () -> client(holder).standing().leads(election.value()));
    crashLoop();
    switch (draw.index(4)) {
      case 0 -> standbyTakesOver();
      case 1 -> callersTakeOver(skewMillis);
      case 2 -> operatorRevokes();
      default -> operatorRemoves();
    }
    crashAll();
    world.processes.forEach(SimReplica::start);
  }

  /** Sets the other's wall clock ahead of the holder's or behind it; returns by how much behind. */
  private long setWallClocks() {
    long skewMillis = draw.between(-2 * shape.ttlMillis(), shape.ttlMillis());
    long wanted = holder.machine().clock().read().wallMillis() - skewMillis;
    SimClock clock = other.machine().clock();
    clock.setWall(wanted - clock.read().wallMillis());
    return Math.max(0, skewMillis);
  }

  private void crashLoop() {
    for (long lives = draw.between(0, 24); lives > 0; lives--) {
      world.tally.count(Exercised.STANDBY_CRASH_LOOP);
      join();
      other.crash(false);
    }
  }

  private void join() {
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
    join();
    FencingToken dead = crashHolder();
    await("a standby's takeover", watchMillis() + lockDelayMillis(), () -> isLedAfter(dead));
  }

  /** Each caller exits as soon as it is refused, and the next starts a little later. */
  private void callersTakeOver(long skewMillis) {
    world.tally.count(Exercised.SHORT_LIVED_CALLERS);
    FencingToken dead = crashHolder();
    long gapMillis = draw.between(STEP_MILLIS, shape.ttlMillis() / 2);
    long callMillis = gapMillis + shape.ttlMillis() / 2 + pollsMillis();
    long overdueMillis = shape.ttlMillis() + skewMillis + callMillis;
    long delayMillis = shape.lockDelayMillis() == 0 ? 0 : 2 * lockDelayMillis() + callMillis;
    await(
        "a short-lived caller's takeover",
        overdueMillis + watchMillis() + delayMillis,
        () -> {
          if (other.client() == null) {
            other.start(Role.CALLER);
          } else if (client(other).standing().standing().isEmpty()) {
            other.crash(true);
            pass(gapMillis);
          }
          return isLedAfter(dead);
        });
  }

  private void operatorRevokes() {
    world.tally.count(Exercised.OPERATOR_ALONE);
    FencingToken dead = crashHolder();
    other.start(Role.OPERATOR);
    ask(new Operation.Revoke(election, dead));
    await("the end of a revoked leadership", watchMillis(), () -> token().isEmpty());
  }

  /** A removal is refused while a lock delay runs, so the operator repeats it. */
  private void operatorRemoves() {
    world.tally.count(Exercised.OPERATOR_ALONE);
    crashHolder();
    other.start(Role.OPERATOR);
    long delayMillis = shape.lockDelayMillis() == 0 ? 0 : lockDelayMillis() + shape.ttlMillis();
    await(
        "a removal",
        watchMillis() + shape.ttlMillis() + pollsMillis() + delayMillis,
        () -> {
          if (!client(other).standing().calls().hasOpenChange()) {
            ask(new Operation.Remove(election));
          }
          return view().isEmpty();
        });
  }

  /** L-1: the lease, two turns however many waiters are dead, and the polls that notice it. */
  private long watchMillis() {
    return shape.ttlMillis() + 2 * turnMillis() + pollsMillis();
  }

  private long lockDelayMillis() {
    return shape.lockDelayMillis() == 0 ? 0 : shape.lockDelayMillis() + 2 * turnMillis();
  }

  private long turnMillis() {
    return Math.min(Math.max(3 * store.pollMillis(), 100), shape.ttlMillis() / 4);
  }

  private long pollsMillis() {
    long pollMillis = Math.max(store.pollMillis(), store.pushes() ? shape.ttlMillis() / 4 : 0);
    return pollMillis * (store.staleReads() ? POLLS_IF_STALE : 1) + SLACK_MILLIS;
  }

  private void ask(Operation operation) {
    client(other).standing().calls().change(client(other), operation);
  }

  private FencingToken crashHolder() {
    FencingToken token = token().orElseThrow(() -> violation("the live holder lost its lease"));
    holder.crash(false);
    return token;
  }

  private void crashAll() {
    world.processes.forEach(process -> process.crash(false));
  }

  private boolean isLedAfter(FencingToken dead) {
    return token().filter(it -> it.compareTo(dead) > 0).isPresent();
  }

  private Optional<FencingToken> token() {
    return view().flatMap(ElectionView::holder).map(ElectionView.Holder::token);
  }

  private Optional<ElectionView> view() {
    return world.coordinator.election(election);
  }

  private static SimClient client(SimReplica process) {
    return Objects.requireNonNull(process.client());
  }

  private void await(String what, long boundMillis, BooleanSupplier done) {
    // Clocks run up to half a percent slow.
    long untilNanos = world.agenda.now() + (boundMillis + boundMillis / 100) * Agenda.MILLI;
    while (!done.getAsBoolean()) {
      if (world.agenda.now() >= untilNanos) {
        throw violation(what + " took more than " + boundMillis + " ms");
      }
      pass(STEP_MILLIS);
    }
  }

  private void pass(long millis) {
    world.run(world.agenda.now() + millis * Agenda.MILLI);
  }

  private ViolationException violation(String what) {
    return new ViolationException("L-1", what + ": " + view());
  }
}
