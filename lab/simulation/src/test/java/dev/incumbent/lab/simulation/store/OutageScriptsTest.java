package dev.incumbent.lab.simulation.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.FaultInjectors;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimScenario.Shape;
import dev.incumbent.lab.simulation.SimScenario.StoreShape;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.WorldListener;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** L-11 with the default TTL and one fault at a time, so that the leader must survive. */
@Tag("simulation")
class OutageScriptsTest {
  private static final long SEEDS = 12;
  private static final long TTL_MILLIS = 5_000;
  private static final long RENEWAL_MILLIS = TTL_MILLIS / 5;
  private static final long LIMIT_MILLIS = 60_000;
  private static final long START_MILLIS = 15_000;
  private static final long STEP_MILLIS = 10;

  /** Allows for the clocks' drift, and for the slowest round trip. */
  private static final long SLACK_MILLIS = 400;

  private Mutation mutation = Mutation.NONE;
  private SimWorld world;
  private FaultInjector injector;
  private SimLeadership leader;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l11_aLeaderKeepsItsTokenThroughAnOutage(boolean onAStore) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, onAStore, outage(seed, onAStore, LIMIT_MILLIS / 2));

      advance(LIMIT_MILLIS / 2 + 3 * TTL_MILLIS);

      assertThat(leaders()).as("seed %d", seed).containsExactly(leader);
      assertThat(world.tally.of(Exercised.OUTAGE_SURVIVED)).as("seed %d", seed).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l11_aLeaderStopsAtItsLimitAndTheElectionRecovers(boolean onAStore) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, onAStore, outage(seed, onAStore, LIMIT_MILLIS + TTL_MILLIS));

      assertThat(millisUntil(() -> !leader.isValidByClock()))
          .as("seed %d", seed)
          .isBetween(LIMIT_MILLIS - RENEWAL_MILLIS - SLACK_MILLIS, LIMIT_MILLIS + SLACK_MILLIS);
      millisUntil(() -> leaders().stream().anyMatch(it -> it != leader));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l11_aLeaderThatIsCutOffStopsAtItsNextQuestion(boolean onAStore) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      start(seed, onAStore);
      isolateLeader();
      millisUntil(() -> leaders().stream().anyMatch(it -> it != leader));

      assertThat(millisUntil(() -> !leader.isValidByClock()))
          .as("seed %d", seed)
          .isLessThan(RENEWAL_MILLIS * 3 / 2 + SLACK_MILLIS);
    }
  }

  /** Not promised: the store loses the successor's grant, and renews the former leader. */
  @Test
  void l11_aStoreThatLosesTheSuccessorsGrantLeavesBothValid() {
    start(1, true);
    SimStore store = (SimStore) world.coordinator;
    isolateLeader();
    advance(RENEWAL_MILLIS);
    int replicated = store.changeCount();
    millisUntil(() -> leaders().size() == 2);

    store.failOver(replicated);
    world.processes.forEach(it -> world.network.cut(it.machine(), store.machine()));
    world.network.heal(leader.client().machine(), store.machine());
    world.network.heal(store.machine(), leader.client().machine());
    world.network.cut(leader.client().machine(), world.storage.machine());
    advance(3 * TTL_MILLIS);

    assertThat(leaders()).hasSize(2).allMatch(SimLeadership::isValidByClock);
  }

  @Test
  void s7_detectsALeaseThatIsExtendedAfterAPause() {
    List<ClientAction> revival = new ArrayList<>();
    mutation =
        new Mutation() {
          @Override
          public List<ClientAction> clientActions(List<ClientAction> actions) {
            return revival.isEmpty() ? actions : revival;
          }
        };
    start(1, true, outage(1, true, LIMIT_MILLIS));
    SimMachine machine = leader.client().machine();
    machine.pause();
    advance(TTL_MILLIS);
    ClockReading now = machine.clock().read();
    var lease = new RenewedLease(now, now.nanos() + Scheduler.MILLI, OptionalLong.empty());
    long candidacy = leader.promote().candidacy();
    revival.add(new ClientAction.OwnLease(candidacy, leader.token(), lease, false, true));

    machine.start(); // This drops the work's next step, which would see the expiry first.
    leader.client().deliver(new ClientEvent.Woken());

    assertThatThrownBy(() -> advance(STEP_MILLIS)).hasMessageStartingWith("S-7");
  }

  /** On a store, the seeds alternate between rejected and unanswered calls. */
  private static SimFault outage(long seed, boolean onAStore, long millis) {
    SimFault.Kind kind = onAStore ? SimFault.Kind.RECORDS_UNAVAILABLE : SimFault.Kind.POWER_LOSS;
    return new SimFault(START_MILLIS, kind, 0, (int) seed, millis);
  }

  private void start(long seed, boolean onAStore, SimFault... faults) {
    Shape shape =
        new Shape(
            /* nodes= */ 3,
            /* processes= */ 2,
            /* elections= */ 1,
            TTL_MILLIS,
            /* onSuspicionMask= */ 3,
            /* withinRateBound= */ true,
            /* healthChecked= */ false,
            /* preferred= */ false,
            /* lockDelayMillis= */ 0,
            /* faultPhaseMillis= */ 0,
            Optional.of(new StoreShape(seed % 4 < 2, 250, false)).filter(_ -> onAStore),
            /* keys= */ false,
            /* adminWorkload= */ false,
            /* logBackpressure= */ false,
            /* fences= */ seed % 3 == 0 ? 3 : 1,
            /* fencingActions= */ false,
            /* maxOutageMillis= */ LIMIT_MILLIS);
    world =
        new SimWorld(
            new SimScenario(seed, shape, List.of(faults)), mutation, WorldListener.NONE, false);
    injector = FaultInjectors.of(world);
    world.faultFree = true;
    world.start();
    injector.scheduleFaults();
    advance(START_MILLIS - 1);
    leader = leaders().getFirst();
  }

  private void isolateLeader() {
    SimProcess process =
        world.processes.stream()
            .filter(it -> it.client() == leader.client())
            .findAny()
            .orElseThrow();
    injector.isolate(process, new SimFault(0, SimFault.Kind.PROCESS_ISOLATED, 0, 1, LIMIT_MILLIS));
  }

  private List<SimLeadership> leaders() {
    return world.processes.stream()
        .flatMap(it -> Objects.requireNonNull(it.client()).application().leaderships().stream())
        .filter(SimLeadership::isLeading)
        .toList();
  }

  private long millisUntil(BooleanSupplier condition) {
    long millis = 0;
    for (; !condition.getAsBoolean(); millis += STEP_MILLIS) {
      assertThat(millis).as("seed %d", world.scenario.seed()).isLessThan(2 * LIMIT_MILLIS);
      advance(STEP_MILLIS);
    }
    return millis;
  }

  private void advance(long millis) {
    world.runUntil(world.scheduler.now() + millis * Scheduler.MILLI);
  }
}
