package dev.incumbent.lab.simulation.store;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.CoordinatorFaults;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.store.CallFaults.Outcome;

/** Injects the faults of a compare-and-set store, and of the calls to it. */
public final class StoreFaults implements CoordinatorFaults {
  /**
   * The limit on rollbacks in one run. Each may require a holder to raise the floor, which is
   * allowed three times an hour.
   */
  private static final int MAX_ROLLBACKS = 3;

  private final SimWorld world;
  private final SimStore store;
  private final FaultInjector injector;
  private int rollbacks;

  public StoreFaults(SimWorld world, SimStore store, FaultInjector injector) {
    this.world = world;
    this.store = store;
    this.injector = injector;
  }

  @Override
  public void inject(SimFault fault, SimProcess process) {
    switch (fault.kind()) {
      case RECORD_REPLY_LOST -> affectCalls(process, Outcome.REPLY_LOST, fault);
      case RECORD_WRITE_LATE -> affectCalls(process, Outcome.LATE, fault);
      case RECORD_CONFLICT -> affectCalls(process, Outcome.CONFLICT, fault);
      case RECORD_READ_STALE -> affectCalls(process, Outcome.STALE, fault);
      case RECORDS_SLOW -> slowDown(fault);
      case RECORDS_UNAVAILABLE -> makeUnavailable(fault);
      case RECORD_DELETED -> delete(fault);
      case RECORDS_FAILOVER -> partitionAndFailOver(fault);
      default -> restore(fault);
    }
  }

  private void affectCalls(SimProcess process, Outcome outcome, SimFault fault) {
    store.callFaults().inject(process.machine(), outcome, fault.millis());
  }

  private void slowDown(SimFault fault) {
    world.tally.count(Exercised.RECORDS_SLOW);
    long maxDelayMillis = world.scenario.shape().ttlMillis() * (fault.detail() + 1) / 64;
    store.callFaults().slowDown(maxDelayMillis, fault.millis());
  }

  /** The store either rejects every call or does not answer. */
  private void makeUnavailable(SimFault fault) {
    world.tally.count(Exercised.RECORDS_UNAVAILABLE);
    if (fault.detail() % 2 == 0) {
      store.callFaults().rejectCalls(fault.millis());
    } else if (store.machine().isUp()) {
      store.machine().crash();
      injector.whenFaultEnds(fault, this::restart);
    }
  }

  private void restart() {
    if (!store.machine().isUp()) {
      store.machine().start();
    }
  }

  /**
   * Sometimes also crashes every process that had seen the record, so only the fences know its
   * tokens.
   */
  private void delete(SimFault fault) {
    if (reserveRollback()) {
      if (fault.detail() % 4 == 0) {
        world.processes.forEach(process -> injector.crash(process, fault));
      }
      world.tally.count(Exercised.RECORD_DELETED);
      int election = fault.detail() % world.scenario.shape().elections();
      store.delete(SimApplication.electionName(election));
    }
  }

  /** Rolls back either the last few writes, as a lossy failover does, or many of them. */
  private void restore(SimFault fault) {
    if (reserveRollback()) {
      world.tally.count(Exercised.RECORDS_RESTORED);
      int detail = fault.detail();
      store.restore(detail % 2 == 0 ? 1 + detail / 8 : store.changeCount() * (detail + 1) / 64);
    }
  }

  /** Partitions off the replica, alone or with some of the processes, and then fails over to it. */
  private void partitionAndFailOver(SimFault fault) {
    if (reserveRollback()) {
      int replicated = store.changeCount();
      cutOff(fault, false);
      injector.whenFaultEnds(
          fault,
          () -> {
            world.tally.count(Exercised.RECORDS_FAILOVER);
            store.failOver(replicated);
            cutOff(fault, true);
          });
    }
  }

  /**
   * Partitions the store from the processes on the replica's side, or with {@code fromReplica} from
   * the others.
   */
  private void cutOff(SimFault fault, boolean fromReplica) {
    for (int i = 0; i < world.processes.size(); i++) {
      boolean isWithReplica = (fault.target() >> i & 1) == 0;
      if (isWithReplica != fromReplica) {
        injector.partition(world.processes.get(i).machine(), store.machine(), fault);
      }
    }
  }

  /**
   * Counts a rollback, and returns whether it may happen: there are changes, and the limit holds.
   */
  private boolean reserveRollback() {
    return store.changeCount() > 0 && ++rollbacks <= MAX_ROLLBACKS;
  }

  @Override
  public void heal() {
    store.callFaults().clear();
    restart();
  }
}
