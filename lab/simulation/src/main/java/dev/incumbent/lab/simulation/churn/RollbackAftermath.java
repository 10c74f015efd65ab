package dev.incumbent.lab.simulation.churn;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.churn.Swarm.Feature;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What follows the rollback of a store. Usually the leader repairs its record within one renewal,
 * before a second fault could meet the first. In practice, a rollback rarely comes alone.
 */
final class RollbackAftermath {
  private static final long NOTICE_NANOS = 200 * Scheduler.MILLI;

  private final SimWorld world;
  private final Swarm swarm;
  private final FaultInjector injector;
  private final SeededRandom random;
  private final long durationMillis;

  /** Each record as it was before its last rollback. */
  private final TreeMap<ElectionName, StoredRecord> lost = new TreeMap<>();

  private long startNanos = -1;
  private long endNanos;

  RollbackAftermath(SimWorld world, Swarm swarm, FaultInjector injector) {
    this.world = world;
    this.swarm = swarm;
    this.injector = injector;
    random = world.random("rollback aftermath");
    // Operators wait for its end, which must leave them time to act.
    durationMillis = world.scenario.shape().ttlMillis() * (swarm.has(Feature.PAUSE) ? 3 : 10) / 5;
  }

  /** Called for each record of a rollback. */
  void onRollback(ElectionName election, Optional<StoredRecord> before) {
    before.ifPresent(it -> lost.put(election, it));
    if (startNanos != world.scheduler.now()) {
      startNanos = world.scheduler.now();
      endNanos = startNanos + durationMillis * Scheduler.MILLI;
      world.scheduler.after(0, this::injectFaults);
    }
    if (!Heartbeat.isName(election)) {
      world.scheduler.after(0, () -> mayPause(election));
    }
  }

  private void injectFaults() {
    long nowMillis = world.scheduler.now() / Scheduler.MILLI;
    int last = world.processes.size() - 1;
    for (int process = 0; process <= last; process++) {
      if (isOn(Feature.UNSTABLE_AFTER_ROLLBACK)) {
        injector.inject(
            new SimFault(nowMillis, SimFault.Kind.RECORD_REPLY_LOST, process, 0, durationMillis));
      }
      if (isOn(Feature.CUT_OFF_AFTER_ROLLBACK) && random.chance(process == last ? 10 : 85)) {
        injector.inject(
            new SimFault(nowMillis, SimFault.Kind.PROCESS_ISOLATED, process, 1, durationMillis));
      }
    }
    if (isOn(Feature.RESTART_AFTER_ROLLBACK)) {
      restartLastProcess();
    }
  }

  private Optional<SimClient> restartLastProcess() {
    SimProcess process = world.processes.getLast();
    if (process.machine().isRunning()) {
      process.crash(true);
      process.start();
    }
    return Optional.ofNullable(process.client());
  }

  /** An operator pauses the election to be safe, from a new process, even if it is paused. */
  private void mayPause(ElectionName election) {
    boolean isPaused =
        world.coordinator.election(election).filter(it -> it.conditions().paused()).isPresent();
    if (isOn(Feature.PAUSE) && random.chance(isPaused ? 90 : 5)) {
      var pause = new Operation.Operate(election, new OperatorAct.Pause());
      restartLastProcess().ifPresent(it -> ChurnUser.of(it).change(pause));
    }
  }

  /** Whether the processes may not have noticed the last rollback yet. */
  boolean isRecent() {
    return startNanos >= 0 && world.scheduler.now() < endNanos + NOTICE_NANOS;
  }

  private boolean isOn(Feature feature) {
    return swarm.has(feature) && !world.faultFree && world.scheduler.now() < endNanos;
  }

  /** The reply to a call that an unstable store rejects. */
  Optional<StoreEvent> reject(long call) {
    return isOn(Feature.UNSTABLE_AFTER_ROLLBACK) && random.chance(20)
        ? Optional.of(
            new StoreEvent.Failed(
                call, Failure.of(FailureCode.UNAVAILABLE, "the store is recovering")))
        : Optional.empty();
  }

  /** The reply of a replica that has missed the rollback. */
  Optional<StoredRecord> readLostRecord(ElectionName election) {
    return isOn(Feature.STALE_READS) && random.chance(30)
        ? Optional.ofNullable(lost.get(election))
        : Optional.empty();
  }

  /** Those of heartbeats still arrive, or every shared renewal would stop by itself. */
  boolean losesNotification(ElectionName election) {
    return isOn(Feature.SILENT_AFTER_ROLLBACK) && !Heartbeat.isName(election);
  }
}
