package dev.incumbent.lab.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.node.HostEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.FaultInjectors;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.SimRun;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.Simulation;
import dev.incumbent.lab.simulation.WorldListener;
import dev.incumbent.lab.simulation.check.LivenessCheck;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The failure detector with a TTL of 20 s. The TTLs of ordinary seeds are shorter than a new Raft
 * leader's wait for a first renewal. All invariants are checked after every event.
 */
class RaftLeaderLossTest {
  private static final long TTL_MILLIS = 20_000;
  private static final long SEEDS = 4;

  private SimWorld world;
  private RaftGroup group;
  private SimProcess holder;
  private int election;

  enum Loss {
    KILLED,
    VANISHED,
    PAUSED,
    CUT_OFF,
    MOVED
  }

  private static SimScenario scenario(long seed, int elections, List<SimFault> faults) {
    return new SimScenario(
        seed,
        new SimScenario.Shape(
            /* nodes= */ seed % 4 == 0 ? 5 : 3,
            /* processes= */ 3,
            elections,
            TTL_MILLIS,
            /* onSuspicionMask= */ 7,
            /* withinRateBound= */ true,
            /* healthChecked= */ false,
            /* preferred= */ false,
            /* lockDelayMillis= */ 0,
            /* faultPhaseMillis= */ 20_000,
            /* store= */ Optional.empty(),
            /* keys= */ false,
            /* adminWorkload= */ false,
            /* logBackpressure= */ false,
            /* fences= */ 1,
            /* fencingActions= */ false,
            /* maxOutageMillis= */ 0),
        faults);
  }

  private void start(long seed, WorldListener listener) {
    start(scenario(seed, 1, List.of()), listener, 0);
  }

  private void start(SimScenario scenario, WorldListener listener, int election) {
    this.election = election;
    world = new SimWorld(scenario, Mutation.NONE, listener, false);
    group = ((SimCluster) world.coordinator).group();
    world.faultFree = true;
    world.start();
    millisUntil(() -> LivenessCheck.everyElectionHasLeader(world));
    holder = world.processes.stream().filter(this::leads).findAny().orElseThrow();
  }

  @Test
  void l1_aLeaderThatIsLostWithTheRaftLeaderIsReplacedLongBeforeItsLease() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, WorldListener.NONE);
      advance(5_000);
      RaftMember lost = group.leader();

      isolate(lost.machine(), holder.machine());

      millisUntil(() -> group.leader() != lost);
      assertThat(millisUntil(() -> world.processes.stream().anyMatch(this::isSuccessor)))
          .as("seed " + seed)
          .isBetween(3_900L, 5_000L);
      FaultInjectors.of(world).healAll();
      advance(TTL_MILLIS);
      assertThat(leads(holder)).isFalse();
      assertThat(world.invariants.grants().endReasons()).containsExactly(EndReason.SILENT);
    }
  }

  @ParameterizedTest
  @EnumSource
  void l3_aHealthyLeaderOutlastsTheRaftLeader(Loss loss) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, WorldListener.NONE);
      advance(5_000);
      RaftMember lost = group.leader();

      switch (loss) {
        case KILLED -> group.crash(lost, true);
        case VANISHED -> group.crash(lost, false);
        case PAUSED -> lost.machine().pause();
        case CUT_OFF -> isolate(lost.machine());
        case MOVED -> moveRaftLeader();
      }
      group.connectivityChanged();
      advance(TTL_MILLIS + 5_000);

      assertThat(group.leader()).isNotSameAs(lost);
      assertStillLeading();
    }
  }

  @Test
  void l3_anUnreachableLeaderKeepsItsLeaseWhenTheRaftLeaderMoves() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, WorldListener.NONE);
      advance(5_000);

      isolate(holder.machine());
      moveRaftLeader();
      advance(TTL_MILLIS / 2);
      FaultInjectors.of(world).healAll();
      advance(TTL_MILLIS);

      assertStillLeading();
    }
  }

  @Test
  void l1_aJobOutlastsAPauseAndIsReplacedImmediatelyAfterACrash() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(
          scenario(seed, SimApplication.JOB + 1, List.of()),
          WorldListener.NONE,
          SimApplication.JOB);
      advance(5_000);

      holder.machine().pause();
      advance(3_000); // The storage would abort an open transaction after 4 s.
      holder.machine().resume();
      advance(5_000);
      assertThat(leads(holder))
          .as(
              "seed %s: %s",
              seed, world.coordinator.election(SimApplication.electionName(election)))
          .isTrue();

      holder.crash(true);
      assertThat(millisUntil(() -> world.processes.stream().anyMatch(this::isSuccessor)))
          .as("seed " + seed)
          .isLessThan(1_000);
    }
  }

  /** TCP retransmits a packet after one round trip plus 200 ms. */
  @Test
  void aLostPacketAtARoundTripOf150MillisDeposesNoLeader() {
    start(1, new TranscriptRecorder(new Transcript(() -> 0), (_, _) -> {}));
    world.network.setMaxDelay(150 * Scheduler.MILLI);
    SimNode node = group.leader().node();
    node.streams()
        .forEach(it -> node.deliver(new HostEvent.RoundTrip(it.id(), 150 * Scheduler.MILLI)));
    advance(20_000);

    world.network.cut(holder.machine(), node.machine());
    advance(350);
    world.network.heal(holder.machine(), node.machine());
    advance(5_000);
    assertStillLeading();

    world.network.cut(holder.machine(), node.machine());
    assertThat(millisUntil(() -> !world.invariants.grants().endReasons().isEmpty()))
        .isLessThan(1_500);
  }

  @Test
  @Tag("simulation")
  void violatesNothingUnderRandomFaults() {
    long from = Long.getLong("seeds.from", 1);
    for (long seed = from; seed < from + Long.getLong("seeds.count", 100); seed++) {
      SimRun run = Simulation.run(withFaults(seed));

      assertThat(run.violation()).as("%s", run.scenario()).isEmpty();
    }
  }

  @Test
  @Tag("simulation")
  void detectsANewRaftLeaderThatIgnoresThePreviousOne() {
    Mutation ignoresPeers =
        new Mutation() {
          @Override
          public HostEvent nodeEvent(HostEvent event) {
            return event instanceof HostEvent.PeerReceived ? new HostEvent.Woken() : event;
          }
        };

    // Without its peers' reports it also misses crashes, so other seeds violate L-1.
    assertThat(
            LongStream.rangeClosed(1, 100)
                .mapToObj(seed -> Simulation.run(withFaults(seed), ignoresPeers, false))
                .flatMap(it -> it.violation().stream())
                .filter(it -> String.valueOf(it.getMessage()).startsWith("L-3:"))
                .findFirst())
        .isPresent();
  }

  /** Changes of the Raft leader, each just after a fault of a process or of a node. */
  private static SimScenario withFaults(long seed) {
    SeededRandom random = SeededRandom.of(seed, "loss");
    List<SimFault.Kind> kinds =
        List.of(
            SimFault.Kind.PROCESS_PAUSE,
            SimFault.Kind.PROCESS_ISOLATED,
            SimFault.Kind.LEADER_ISOLATED,
            SimFault.Kind.NODE_CRASH,
            SimFault.Kind.NODE_PAUSE,
            SimFault.Kind.RESET);
    List<SimFault> faults = new ArrayList<>();
    for (long atMillis = 2_000; atMillis < 15_000; atMillis += random.between(100, 7_000)) {
      SimFault.Kind kind = kinds.get(random.index(kinds.size()));
      faults.add(
          new SimFault(
              atMillis, kind, random.index(64), random.index(64), random.between(20, 8_000)));
      if (kind != SimFault.Kind.LEADER_ISOLATED) {
        faults.add(
            new SimFault(atMillis + random.between(1, 100), SimFault.Kind.FAILOVER, 0, 0, 0));
      }
    }
    return scenario(seed, seed % 2 == 0 ? SimApplication.JOB + 1 : 1, faults);
  }

  private void moveRaftLeader() {
    RaftMember before = group.leader();
    while (group.leader() == before) {
      group.failOver();
    }
  }

  /** Silently drops everything between these machines and the other nodes and processes. */
  private void isolate(SimMachine... machines) {
    List<SimMachine> others = new ArrayList<>(world.coordinator.machines());
    world.processes.forEach(it -> others.add(it.machine()));
    others.removeAll(List.of(machines));
    for (SimMachine machine : machines) {
      for (SimMachine other : others) {
        world.network.cut(machine, other);
        world.network.cut(other, machine);
      }
    }
    group.connectivityChanged();
  }

  private void assertStillLeading() {
    assertThat(world.invariants.grants().endReasons())
        .as("seed " + world.scenario.seed())
        .isEmpty();
    assertThat(leads(holder)).as("seed " + world.scenario.seed()).isTrue();
  }

  private boolean isSuccessor(SimProcess process) {
    return process != holder && leads(process);
  }

  private boolean leads(SimProcess process) {
    return process.client().application().leads(SimApplication.electionName(election).value());
  }

  private long millisUntil(BooleanSupplier condition) {
    long millis = 0;
    for (; !condition.getAsBoolean(); millis += 10) {
      assertThat(millis).isLessThan(3 * TTL_MILLIS);
      advance(10);
    }
    return millis;
  }

  private void advance(long millis) {
    world.runUntil(world.scheduler.now() + millis * Scheduler.MILLI);
  }
}
