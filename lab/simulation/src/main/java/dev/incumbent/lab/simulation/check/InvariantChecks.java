package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.runtime.Scheduler;

/**
 * The invariant checks to which the simulated components report. A check throws {@link
 * ViolationException} at the first violation.
 *
 * <p>After a record was deleted or restored, I3 and I7 require only what S-1 and S-2 promise on a
 * store. Of a leader that survives outages, I7 exempts its own lease, but not its session's; I9
 * applies to its own deadline.
 */
public final class InvariantChecks {
  private final boolean checksKeys;
  private final GrantCheck grants = new GrantCheck();
  private final FenceCheck fences = new FenceCheck();
  private final PromotionCheck promotions = new PromotionCheck();
  private final CallbackCheck callbacks = new CallbackCheck();
  private final RaftTermCheck raftTerms = new RaftTermCheck();
  private final LogObserverCheck logObservers = new LogObserverCheck();
  private final RecordObserverCheck recordObservers = new RecordObserverCheck();
  private final RecordReadCheck recordReads;
  private final ObserverCheck observers;
  private final KeyValueCheck keyValues;
  private final OutageCheck outages;

  public InvariantChecks(Scheduler scheduler, SimScenario.Shape shape) {
    // If clock drift exceeds the bound, leases may overlap, and only the fence provides safety.
    boolean checksLeases = shape.withinRateBound();
    recordReads = new RecordReadCheck(scheduler, checksLeases);
    observers = shape.store().isPresent() ? recordObservers : logObservers;
    keyValues = new KeyValueCheck(scheduler, checksLeases);
    checksKeys = shape.keys();
    outages = new OutageCheck(scheduler, shape);
  }

  public GrantCheck grants() {
    return grants;
  }

  public FenceCheck fences() {
    return fences;
  }

  public OutageCheck outages() {
    return outages;
  }

  public PromotionCheck promotions() {
    return promotions;
  }

  public CallbackCheck callbacks() {
    return callbacks;
  }

  public RaftTermCheck raftTerms() {
    return raftTerms;
  }

  public ObserverCheck observers() {
    return observers;
  }

  RecordObserverCheck recordObservers() {
    return recordObservers;
  }

  /** The check of reads of elections on a compare-and-set store. */
  public RecordReadCheck recordReads() {
    return recordReads;
  }

  public KeyValueCheck keyValues() {
    return keyValues;
  }

  /** Checks a log entry that was committed and applied. */
  public void onCommit(ApplyResult applied, CoordinatorState state) {
    grants.onEvents(applied.electionEvents());
    logObservers.onEvents(applied.electionEvents());
    checkNoHandoverWhilePaused(applied, state);
    if (checksKeys) {
      keyValues.onCommit(applied, state);
    }
  }

  /** An entry with an operator's action is exempt: its handover may precede its pause. */
  private static void checkNoHandoverWhilePaused(ApplyResult applied, CoordinatorState state) {
    for (ApplyResult.SessionChange change : applied.sessionEvents()) {
      if (change.event() instanceof SessionEvent.HandoverRequested request
          && state.election(request.election()).filter(it -> it.conditions().paused()).isPresent()
          && applied.entry().commands().stream().noneMatch(InvariantChecks::isOperatorAction)) {
        throw new ViolationException("pause", request + " in a paused election");
      }
    }
  }

  private static boolean isOperatorAction(Command command) {
    return command instanceof Command.Sequenced it && it.operation() instanceof Operation.Operate;
  }

  /** The cluster was restored from a backup, and now has this state. */
  public void onRestore(CoordinatorState state) {
    grants.onRestore();
    raftTerms.onRestore();
    keyValues.onRestore(state);
  }
}
