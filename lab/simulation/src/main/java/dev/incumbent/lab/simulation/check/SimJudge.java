package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.Agenda;

/** All invariants of one world, and the agenda by which they say when. */
public final class SimJudge {
  private final Agenda agenda;
  private final boolean judgesLeases;
  private final boolean judgesKeys;
  private final GrantCheck grants = new GrantCheck();
  private final SimFenceCheck fences = new SimFenceCheck();
  private final PromotionCheck promotions = new PromotionCheck();
  private final CallbackCheck callbacks = new CallbackCheck();
  private final LeaderCheck leaders = new LeaderCheck();
  private final LogObserverCheck logObservers = new LogObserverCheck();
  private final RecordCheck records;
  private final RecordViewCheck views;
  private final ObserverCheck observers;
  private final SimStoreCheck store;
  private final LeaseCheck leases = new LeaseCheck();

  public SimJudge(Agenda agenda, SimScenario.Shape shape) {
    this.agenda = agenda;
    // Beyond the bound of clock rates only the storage decides.
    judgesLeases = shape.withinRateBound();
    records = new RecordCheck(grants, judgesLeases);
    views = new RecordViewCheck(agenda, judgesLeases);
    observers = shape.records().isPresent() ? records.observers() : logObservers;
    store = new SimStoreCheck(agenda, judgesLeases);
    judgesKeys = shape.keys();
  }

  public GrantCheck grants() {
    return grants;
  }

  public SimFenceCheck fences() {
    return fences;
  }

  public PromotionCheck promotions() {
    return promotions;
  }

  public CallbackCheck callbacks() {
    return callbacks;
  }

  public LeaderCheck leaders() {
    return leaders;
  }

  public ObserverCheck observers() {
    return observers;
  }

  /** What only a store of records is held to. */
  public RecordCheck records() {
    return records;
  }

  /** What is shown of elections in a store of records. */
  public RecordViewCheck views() {
    return views;
  }

  public SimStoreCheck store() {
    return store;
  }

  /** An entry was committed and applied. */
  public void applied(SimWorld world, ApplyResult applied, CoordinatorState state) {
    grants.applied(applied.electionEvents());
    logObservers.applied(applied.electionEvents());
    noHandOverWhilePaused(applied, state);
    if (judgesKeys) {
      store.applied(applied, state);
    }
    if (judgesLeases) {
      LeaseCheck.applied(world, applied, state);
    }
  }

  /** An entry with an operator's action is exempt: its hand-over may precede its pause. */
  private static void noHandOverWhilePaused(ApplyResult applied, CoordinatorState state) {
    for (ApplyResult.SessionChange told : applied.sessionEvents()) {
      if (told.event() instanceof SessionEvent.HandoverRequested request
          && state.election(request.election()).filter(it -> it.conditions().paused()).isPresent()
          && applied.entry().commands().stream().noneMatch(SimJudge::operates)) {
        throw new ViolationException("pause", request + " in a paused election");
      }
    }
  }

  private static boolean operates(Command command) {
    return command instanceof Command.Sequenced it && it.operation() instanceof Operation.Operate;
  }

  /** The cluster goes on from a copy. */
  public void restored(CoordinatorState state) {
    grants.restored();
    leaders.restored();
    store.restored(state);
  }

  /** What must hold after every event. */
  public void check(SimWorld world) {
    leases.check(world, judgesLeases, agenda.now());
  }
}
