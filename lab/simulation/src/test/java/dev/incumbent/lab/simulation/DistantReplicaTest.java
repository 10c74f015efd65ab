package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.protocol.ClientMessage.Request;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.SimScenario.Shape;
import dev.incumbent.lab.simulation.SimScenario.StoreShape;
import dev.incumbent.lab.simulation.client.SimApplication.Role;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas at different distances from a store take one lock as often as they can (K-4). */
final class DistantReplicaTest {
  private static final int TURNS = 3;

  private static final Mutation NO_REQUESTS =
      new Mutation() {
        @Override
        public List<StoreAction> privateNodeActions(StoreEvent event, List<StoreAction> actions) {
          return actions.stream().filter(it -> !(it instanceof StoreAction.RequestYield)).toList();
        }
      };

  @ParameterizedTest
  @ValueSource(strings = {"0 30", "0 120", "0 200", "0 0 60", "0 30 120"})
  @Tag("simulation")
  @Tag("ci")
  void k4_everyReplicaGetsItsTurns(String roundTripMillis) {
    long[] millis = Arrays.stream(roundTripMillis.split(" ")).mapToLong(Long::parseLong).toArray();

    assertThat(Arrays.stream(turns(Mutation.NONE, 20_000, millis))).allMatch(it -> it >= TURNS);
  }

  @Test
  void distantReplicaStarvesWithoutRequests() {
    int[] turns = turns(NO_REQUESTS, 2_000, 0, 120);

    assertThat(turns[0]).isGreaterThan(50);
    assertThat(turns[1]).isZero();
  }

  static LongStream seeds() {
    long from = Long.getLong("seeds.from", 1);
    return LongStream.range(from, from + Long.getLong("seeds.count", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("simulation")
  @Tag("ci")
  void starvedCampaignBlocksNoOtherElection(long seed) {
    SimWorld world = start(seed, NO_REQUESTS, 0, 20 + seed % 40);
    SimClient far = Objects.requireNonNull(world.processes.get(1).client());
    int[] turns = new int[2];
    List<OperationResult> replies = new ArrayList<>();

    for (int now = 0; now < 20_000 && replies.size() < 1_100; now += 5) {
      step(world, now, turns);
      for (int i = 0; i < 4 && now >= 500 && now < 1_875; i++) {
        var request = new Operation.Revoke(new ElectionName("other" + i), new FencingToken(1));
        far.application().calls().change(far, request, replies::add);
      }
    }

    assertThat(turns[1]).isZero();
    assertThat(replies.size()).isEqualTo(1_100);
  }

  @Test
  void detectsAnAcknowledgementOfAPendingRequest() {
    Mutation early =
        new Mutation() {
          @Override
          public List<ClientAction> clientActions(List<ClientAction> actions) {
            return actions.stream().map(DistantReplicaTest::acknowledgeAll).toList();
          }
        };

    assertThatThrownBy(() -> turns(early, 2_000, 0, 120)).hasMessageContaining("acknowledges");
  }

  private static ClientAction acknowledgeAll(ClientAction action) {
    return action instanceof ClientAction.Send send && send.message() instanceof Request it
        ? new ClientAction.Send(
            send.connection(),
            new Request(it.session(), it.sequence(), it.sequence() - 1, it.operation()))
        : action;
  }

  /** Counts each replica's acquisitions, until all have had enough or the time is up. */
  private static int[] turns(Mutation mutation, long limitMillis, long... roundTripMillis) {
    SimWorld world = start(Long.getLong("seeds.from", 1), mutation, roundTripMillis);
    int[] turns = new int[roundTripMillis.length];
    for (long now = 0;
        now < limitMillis && Arrays.stream(turns).anyMatch(it -> it < TURNS);
        now += 5) {
      step(world, now, turns);
    }
    return turns;
  }

  private static void step(SimWorld world, long now, int[] turns) {
    world.runUntil(now * Scheduler.MILLI);
    for (int i = 0; i < turns.length; i++) {
      var application = Objects.requireNonNull(world.processes.get(i).client()).application();
      for (SimLeadership leadership : List.copyOf(application.leaderships())) {
        if (leadership.isLeading()) {
          turns[i]++;
          leadership.onWorkReturned();
        }
      }
    }
  }

  private static SimWorld start(long seed, Mutation mutation, long... roundTripMillis) {
    var store = Optional.of(new StoreShape(true, 1_000, false));
    int processes = roundTripMillis.length;
    Shape shape =
        new Shape(
            3, processes, 1, 10_000, 0, true, false, false, 0, 0, store, false, false, false, 1,
            false, 0);
    SimWorld world = new SimWorld(new SimScenario(seed, shape, List.of()), mutation, false);
    world.faultFree = true;
    world.network.setMaxDelay(Scheduler.MILLI / 4);
    world.storage.machine().start();
    world.coordinator.start();
    for (int i = 0; i < processes; i++) {
      SimProcess process = world.processes.get(i);
      world.network.setDistance(process.machine(), roundTripMillis[i] * Scheduler.MILLI / 2);
      process.start(Role.CONTENDER);
    }
    return world;
  }
}
