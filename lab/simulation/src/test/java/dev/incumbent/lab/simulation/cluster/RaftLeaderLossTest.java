package dev.incumbent.lab.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.node.HostEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.Director;
import dev.incumbent.lab.simulation.SimRun;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.Simulation;
import dev.incumbent.lab.simulation.Tampering;
import dev.incumbent.lab.simulation.check.Progress;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.client.SimStanding;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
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
  private SimReplica holder;

  enum Loss {
    KILLED,
    VANISHED,
    PAUSED,
    CUT_OFF,
    MOVED
  }

  private static SimScenario scenario(long seed, List<SimFault> faults) {
    return new SimScenario(
        seed,
        new SimScenario.Shape(
            seed % 4 == 0 ? 5 : 3,
            3,
            1,
            TTL_MILLIS,
            7,
            true,
            false,
            false,
            0,
            20_000,
            Optional.empty(),
            false,
            false,
            false,
            1,
            false),
        faults);
  }

  private void start(long seed, Director director) {
    world = new SimWorld(scenario(seed, List.of()), Tampering.NONE, director, false);
    group = ((SimCluster) world.coordinator).group();
    world.calm = true;
    world.begin();
    millisUntil(() -> Progress.everyElectionIsLed(world));
    holder = world.processes.stream().filter(RaftLeaderLossTest::leads).findAny().orElseThrow();
  }

  @Test
  void l1_aLeaderThatIsLostWithTheRaftLeaderIsReplacedLongBeforeItsLease() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, Director.NONE);
      pass(5_000);
      SimMember lost = group.leader();

      isolate(lost.machine(), holder.machine());

      millisUntil(() -> group.leader() != lost);
      assertThat(millisUntil(() -> world.processes.stream().anyMatch(this::isSuccessor)))
          .as("seed " + seed)
          .isBetween(3_900L, 5_000L);
      new Injector(world).heal();
      pass(TTL_MILLIS);
      assertThat(leads(holder)).isFalse();
      assertThat(world.judge.grants().ends()).containsExactly(EndReason.SILENT);
    }
  }

  @ParameterizedTest
  @EnumSource
  void l3_aHealthyLeaderOutlastsTheRaftLeader(Loss loss) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, Director.NONE);
      pass(5_000);
      SimMember lost = group.leader();

      switch (loss) {
        case KILLED -> group.crash(lost, true);
        case VANISHED -> group.crash(lost, false);
        case PAUSED -> lost.machine().pause();
        case CUT_OFF -> isolate(lost.machine());
        case MOVED -> move();
      }
      group.reconsider();
      pass(TTL_MILLIS + 5_000);

      assertThat(group.leader()).isNotSameAs(lost);
      assertStillLeading();
    }
  }

  @Test
  void l3_aMoveOfTheRaftLeaderLeavesAnUnreachableLeaderToItsLease() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, Director.NONE);
      pass(5_000);

      isolate(holder.machine());
      move();
      pass(TTL_MILLIS / 2);
      new Injector(world).heal();
      pass(TTL_MILLIS);

      assertStillLeading();
    }
  }

  /** TCP repeats a packet after the round trip and 200 ms. */
  @Test
  void aLostPacketAtARoundTripOf150MillisDeposesNoLeader() {
    start(1, new Chronicler(new Transcript(() -> 0), (moment, whose) -> {}));
    world.network.slowest(150 * Agenda.MILLI);
    SimNode node = group.leader().node();
    node.streams().forEach(it -> node.tell(new HostEvent.RoundTrip(it.id(), 150 * Agenda.MILLI)));
    pass(20_000);

    world.network.cut(holder.machine(), node.machine());
    pass(350);
    world.network.heal(holder.machine(), node.machine());
    pass(5_000);
    assertStillLeading();

    world.network.cut(holder.machine(), node.machine());
    assertThat(millisUntil(() -> !world.judge.grants().ends().isEmpty())).isLessThan(1_500);
  }

  @Test
  @Tag("simulation")
  void violatesNothingUnderRandomFaults() {
    List<SimRun> runs =
        LongStream.rangeClosed(1, 100).mapToObj(seed -> Simulation.run(withFaults(seed))).toList();

    assertThat(runs).allSatisfy(it -> assertThat(it.violation()).as("" + it.scenario()).isEmpty());
  }

  @Test
  @Tag("simulation")
  void detectsANewRaftLeaderThatIgnoresThePreviousOne() {
    Tampering deaf =
        new Tampering() {
          @Override
          public HostEvent nodeEvent(HostEvent event) {
            return event instanceof HostEvent.PeerReceived ? new HostEvent.Woken() : event;
          }
        };

    assertThat(
            LongStream.rangeClosed(1, 100)
                .mapToObj(seed -> Simulation.run(withFaults(seed), deaf, false))
                .flatMap(it -> it.violation().stream())
                .findFirst())
        .hasValueSatisfying(it -> assertThat(it).hasMessageStartingWith("L-3:"));
  }

  /** Changes of the Raft leader, each just after a fault of a process or of a node. */
  private static SimScenario withFaults(long seed) {
    Draw draw = Draw.of(seed, "loss");
    List<SimFault.Kind> kinds =
        List.of(
            SimFault.Kind.PROCESS_PAUSE,
            SimFault.Kind.PROCESS_ISOLATED,
            SimFault.Kind.LEADER_ISOLATED,
            SimFault.Kind.NODE_CRASH,
            SimFault.Kind.NODE_PAUSE,
            SimFault.Kind.RESET);
    List<SimFault> faults = new ArrayList<>();
    for (long at = 2_000; at < 15_000; at += draw.between(100, 7_000)) {
      SimFault.Kind kind = kinds.get(draw.index(kinds.size()));
      faults.add(new SimFault(at, kind, draw.index(64), draw.index(64), draw.between(20, 8_000)));
      if (kind != SimFault.Kind.LEADER_ISOLATED) {
        faults.add(new SimFault(at + draw.between(1, 100), SimFault.Kind.FAILOVER, 0, 0, 0));
      }
    }
    return scenario(seed, faults);
  }

  private void move() {
    SimMember before = group.leader();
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
    group.reconsider();
  }

  private void assertStillLeading() {
    assertThat(world.judge.grants().ends()).as("seed " + world.scenario.seed()).isEmpty();
    assertThat(leads(holder)).as("seed " + world.scenario.seed()).isTrue();
  }

  private boolean isSuccessor(SimReplica process) {
    return process != holder && leads(process);
  }

  private static boolean leads(SimReplica process) {
    return process.client().standing().leads(SimStanding.election(0).value());
  }

  private long millisUntil(BooleanSupplier condition) {
    long millis = 0;
    for (; !condition.getAsBoolean(); millis += 10) {
      assertThat(millis).isLessThan(3 * TTL_MILLIS);
      pass(10);
    }
    return millis;
  }

  private void pass(long millis) {
    world.run(world.agenda.now() + millis * Agenda.MILLI);
  }
}
