package dev.incumbent.lab.simulation.bounds;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.cluster.SimCluster;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.store.SimStore;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Ends a leadership in each planned way and by a crash, and times every step. It runs after all
 * faults have healed, and makes the network fast and the store's reads and notifications reliable.
 * So nothing but a timer of the protocol can explain a delay.
 *
 * <pre>
 * L-4    a hand-over stops the work, and the named successor follows its return
 * L-4    a release is stored immediately, and the next waiter follows it
 * close  a candidacy and a client close as soon as their work has returned, or at the drain bound
 * L-1    a crashed ON_SUSPICION leader is replaced without waiting for its lease
 * </pre>
 */
public final class TimeBounds {
  /** The allowance for the messages, store calls and log entries of one step. */
  private static final long SLACK_MILLIS = 40;

  private static final long READ_AND_WRITE_MILLIS = 10;

  /** A store's client postpones the read for a notification that may be its own write's. */
  private static final long ECHO_MILLIS = 50;

  /**
   * If reads may be stale, a conflict pauses a client for up to 75 ms. A successor's grant, its
   * report of the promotion and a rejoining candidate can each cause one.
   */
  private static final long CONFLICTS_MILLIS = 3 * 75;

  private static final long PROBE_MILLIS = 50;

  /** One probe interval until the lock is found free, and the 120 ms of L-1. */
  private static final long DETECTION_MILLIS = PROBE_MILLIS + 120;

  /** A client's keepalive of 8 s, an attempt that times out, and the backoff after it. */
  private static final long RECONNECT_MILLIS = 12_000;

  private final SimWorld world;
  private final SimScenario.Shape shape;
  private final SeededRandom random;
  private final ElectionName election = SimApplication.electionName(0);

  public TimeBounds(SimWorld world) {
    this.world = world;
    shape = world.scenario.shape();
    random = world.random("time bounds");
  }

  /** Does nothing if clocks may run at any rate, or a preferred candidate would interfere. */
  public void run() {
    if (!shape.withinRateBound() || shape.preferred()) {
      return;
    }
    world.trace.record("world", () -> "times its leaders");
    world.network.setMaxDelay(Scheduler.MILLI / 5);
    store().ifPresent(SimStore::makeReliable);
    switch (random.index(5)) {
      case 0 -> handOver();
      case 1 -> release();
      case 2 -> closeCandidacy();
      case 3 -> closeClient();
      default -> closeClientWithStuckWork();
    }
    crash();
  }

  private void handOver() {
    SimLeadership leader = settle();
    List<SimClient> others = clients().filter(it -> it != leader.client()).toList();
    SimClient successor = others.get(random.index(others.size()));
    var name = queue().filter(it -> isOf(successor, it)).findFirst().orElseThrow().candidate();
    if (queue().filter(it -> it.candidate().equals(name)).count() > 1) {
      return; // A dead process of a lock has left the same name, so the request is rejected.
    }
    world.tally.count(Exercised.HANDOVER_TIMED);
    long noticeMillis = 0;
    if (random.chance(50)) {
      long call = leader.client().application().calls().nextCallId();
      leader.client().deliver(new ClientEvent.HandOver(call, leader.promote().candidacy(), name));
    } else {
      successor
          .application()
          .calls()
          .change(successor, new Operation.RequestHandover(election, name));
      noticeMillis = noticeMillis(shape.timings().renewal().toMillis());
    }
    await("L-4", "the stop signal of a hand-over", noticeMillis, leader::isStopped);
    awaitRelease("L-4", leader);
    if (pollMillis() + READ_AND_WRITE_MILLIS > shape.ttlMillis() / 4) {
      awaitSuccessor("L-4", leader, pollMillis()); // It can miss its turn.
    } else {
      await("L-4", "the grant to a named successor", pollMillis(), () -> leads(successor));
    }
  }

  private void release() {
    SimLeadership leader = settle();
    world.tally.count(Exercised.RELEASE_TIMED);
    leader.onWorkReturned();
    long turnsMillis = turnsMillis();
    awaitRelease("L-4", leader);
    awaitSuccessor("L-4", leader, pollMillis() + turnsMillis);
  }

  /** The candidate leads in half of the seeds, and waits in the others. */
  private void closeCandidacy() {
    SimLeadership leader = settle();
    world.tally.count(Exercised.CLOSE_TIMED);
    SimClient client = random.chance(50) ? leader.client() : standby(leader);
    var candidacies = client.application().candidacies();
    long id =
        candidacies.keySet().stream()
            .filter(it -> candidacies.getOrDefault(it, -1) == 0)
            .findFirst()
            .orElseThrow();
    client.deliver(new ClientEvent.Leave(id));
    awaitReturn(client, it -> it.promote().candidacy() == id);
    await("close", "the end of a closed candidacy", 0, () -> !candidacies.containsKey(id));
  }

  private void closeClient() {
    SimLeadership leader = settle();
    world.tally.count(Exercised.CLOSE_TIMED);
    SimClient client = random.chance(70) ? leader.client() : standby(leader);
    client.close();
    awaitReturn(client, _ -> true);
    await("close", "closing a client whose work has returned", 0, client::isClosed);
    if (isHolder(client) || queue().anyMatch(it -> isOf(client, it))) {
      throw new ViolationException("close", client + " is closed, and is still in " + view());
    }
    restart(client);
  }

  /** The default drain bound is the lease that remains at the stop signal. Tasks outlast it. */
  private void closeClientWithStuckWork() {
    SimLeadership leader = settle();
    world.tally.count(Exercised.CLOSE_TIMED);
    SimClient client = leader.client();
    client.application().setStuck(true);
    client.close();
    long drainMillis = leader.remainingNanos() / Scheduler.MILLI;
    long endMillis = world.scheduler.now() / Scheduler.MILLI + drainMillis;
    BooleanSupplier awaitsTasks =
        () ->
            !client.isClosed()
                && client.application().leaderships().stream().anyMatch(SimLeadership::awaitsTasks);
    String what = "closing a client whose work is stuck";
    await("close", what, drainMillis, () -> client.isClosed() || awaitsTasks.getAsBoolean());
    if (!client.isClosed()) {
      long tasksMillis = 2 * shape.ttlMillis() + SLACK_MILLIS;
      await("S-3", "the simulated tasks", tasksMillis, () -> !awaitsTasks.getAsBoolean());
      long leftMillis = Math.max(0, endMillis - world.scheduler.now() / Scheduler.MILLI);
      await("close", what, leftMillis, client::isClosed);
    }
    restart(client);
  }

  /**
   * On a store, all processes start again first, because a lock that was lost during the faults is
   * not advertised until its backoff is over. A cluster needs to see a majority of the streams
   * close, so the clients must first have replaced those that the faults have silently ended.
   */
  private void crash() {
    if (store().isPresent() && world.scenario.detectsCrashes()) {
      world.processes.forEach(it -> it.crash(true));
      store().orElseThrow().lendLocks(random.chance(50));
      world.processes.forEach(SimProcess::start);
    } else if (store().isPresent() || shape.onSuspicionMask() == 0) {
      return;
    } else if (world.coordinator instanceof SimCluster cluster) {
      await(
          "L-2",
          "replacing the dead streams",
          RECONNECT_MILLIS,
          () -> clients().allMatch(cluster::isConnectedToAll));
    }
    // L-1's bound is for a waiter that has seen the lock held: it must read the grant, and probe.
    SimLeadership leader =
        settle(store().isPresent() ? pollMillis() + PROBE_MILLIS + SLACK_MILLIS : 0);
    if (leader.seen().revocation() != Revocation.ON_SUSPICION) {
      return;
    }
    world.tally.count(store().isPresent() ? Exercised.FAST_FAILOVER_TIMED : Exercised.CRASH_TIMED);
    long boundMillis = store().isPresent() ? DETECTION_MILLIS + turnsMillis() : 0;
    process(leader.client()).crash(true);
    await("L-1", "the end of a crashed leader", boundMillis, () -> hasEnded(leader));
    if (shape.lockDelayMillis() == 0) {
      awaitSuccessor("L-1", leader, 0);
    }
  }

  private SimLeadership settle() {
    return settle(0);
  }

  /** Waits for a leader with every other process in the queue, and then for a random time. */
  private SimLeadership settle(long minMillis) {
    long untilNanos = world.scheduler.now() + (3_000 + 20 * shape.ttlMillis()) * Scheduler.MILLI;
    while (world.scheduler.now() < untilNanos) {
      Optional<SimLeadership> leader = settledLeader();
      advance(
          leader.isEmpty()
              ? 20
              : Math.max(minMillis, 100 + random.between(0, shape.ttlMillis() / 2)));
      if (leader.isPresent() && leader.equals(settledLeader())) {
        return leader.get();
      }
    }
    throw new ViolationException("I11", "not every process leads or waits in " + view());
  }

  private Optional<SimLeadership> settledLeader() {
    return leaderships()
        .filter(it -> it.isLeading() && !hasEnded(it))
        .filter(
            it -> clients().allMatch(c -> c == it.client() || queue().anyMatch(w -> isOf(c, w))))
        .findFirst();
  }

  /** The work's own time to return is no part of any bound. */
  private void awaitReturn(SimClient client, Predicate<SimLeadership> stopping) {
    List<SimLeadership> all = client.application().leaderships().stream().filter(stopping).toList();
    await("close", "the stop signal", 0, () -> all.stream().allMatch(SimLeadership::isStopped));
    all.forEach(this::awaitReturn);
  }

  private void awaitReturn(SimLeadership leader) {
    await("S-5", "the simulated work", shape.ttlMillis(), () -> !leader.isWorking());
  }

  private void awaitRelease(String rule, SimLeadership leader) {
    awaitReturn(leader);
    await(rule, "the release", 0, () -> hasEnded(leader));
  }

  private void awaitSuccessor(String rule, SimLeadership leader, long boundMillis) {
    await(
        rule,
        "the grant to the next waiter",
        boundMillis,
        () -> leaderships().anyMatch(it -> it.token().compareTo(leader.token()) > 0));
  }

  /** How long a waiter may take to see a write. */
  private long pollMillis() {
    return noticeMillis(shape.store().map(SimScenario.StoreShape::pollMillis).orElse(0L));
  }

  private long noticeMillis(long withoutNotificationsMillis) {
    return shape
        .store()
        .map(it -> it.pushesChanges() ? ECHO_MILLIS : withoutNotificationsMillis)
        .orElse(0L);
  }

  /** The turns that dead waiters at the head of a store's queue cost (L-4). */
  private long turnsMillis() {
    boolean isHeadAlive = queue().limit(1).allMatch(it -> clients().anyMatch(c -> isOf(c, it)));
    return shape
        .store()
        .filter(_ -> !isHeadAlive)
        .map(it -> 2 * Math.min(Math.max(3 * it.pollMillis(), 100), shape.ttlMillis() / 4))
        .orElse(0L);
  }

  private void await(String rule, String what, long boundMillis, BooleanSupplier condition) {
    // Clocks run up to half a percent slow.
    long allowedMillis = boundMillis + boundMillis / 100 + SLACK_MILLIS;
    if (shape.store().filter(SimScenario.StoreShape::staleReads).isPresent()) {
      allowedMillis += CONFLICTS_MILLIS;
    }
    for (long millis = 0; !condition.getAsBoolean(); millis += 2) {
      if (millis >= allowedMillis) {
        throw new ViolationException(rule, what + " took more than " + millis + " ms: " + view());
      }
      advance(2);
    }
  }

  private void advance(long millis) {
    world.runUntil(world.scheduler.now() + millis * Scheduler.MILLI);
  }

  private void restart(SimClient client) {
    SimProcess process = process(client);
    process.crash(true);
    process.start();
  }

  private SimProcess process(SimClient client) {
    return world.processes.stream().filter(it -> it.client() == client).findFirst().orElseThrow();
  }

  private Stream<SimClient> clients() {
    return world.processes.stream().map(SimProcess::client).flatMap(Stream::ofNullable);
  }

  private SimClient standby(SimLeadership leader) {
    return clients().filter(it -> it != leader.client()).findFirst().orElseThrow();
  }

  private Stream<SimLeadership> leaderships() {
    return clients()
        .flatMap(it -> it.application().leaderships().stream())
        .filter(it -> it.election().equals(election.value()));
  }

  private boolean leads(SimClient client) {
    return leaderships().anyMatch(it -> it.client() == client);
  }

  private boolean hasEnded(SimLeadership leader) {
    return holder().filter(it -> it.token().equals(leader.token())).isEmpty();
  }

  private boolean isHolder(SimClient client) {
    return holder().filter(it -> client.session().equals(Optional.of(it.session()))).isPresent();
  }

  private static boolean isOf(SimClient client, ElectionView.Waiting waiter) {
    return client.session().equals(Optional.of(waiter.session()));
  }

  private Optional<ElectionView.Holder> holder() {
    return view().flatMap(ElectionView::holder);
  }

  private Stream<ElectionView.Waiting> queue() {
    return view().stream().flatMap(it -> it.queue().stream());
  }

  private Optional<ElectionView> view() {
    return world.coordinator.election(election);
  }

  private Optional<SimStore> store() {
    return world.coordinator instanceof SimStore it ? Optional.of(it) : Optional.empty();
  }
}
