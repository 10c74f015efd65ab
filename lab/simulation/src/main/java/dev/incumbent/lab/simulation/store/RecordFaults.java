package dev.incumbent.lab.simulation.store;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.client.SimStanding;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.store.RecordTroubles.Fate;

/** What happens to a store of records, and to the calls of it. */
final class RecordFaults implements SimCoordinator.Faults {
  /**
   * How often records go back: each time may take a holder's raise of the floor, of which three are
   * allowed in an hour.
   */
  private static final int MAX_GOINGS_BACK = 3;

  private final SimWorld world;
  private final SimRecords records;
  private final Injector injector;
  private int goingsBack;

  RecordFaults(SimWorld world, SimRecords records, Injector injector) {
    this.world = world;
    this.records = records;
    this.injector = injector;
  }

  @Override
  public void inject(SimFault fault, SimReplica process) {
    switch (fault.kind()) {
      case RECORD_REPLY_LOST -> befall(process, Fate.REPLY_LOST, fault);
      case RECORD_WRITE_LATE -> befall(process, Fate.LATE, fault);
      case RECORD_CONFLICT -> befall(process, Fate.CONFLICT, fault);
      case RECORD_READ_STALE -> befall(process, Fate.STALE, fault);
      case RECORDS_SLOW -> slow(fault);
      case RECORDS_UNAVAILABLE -> unavailable(fault);
      case RECORD_DELETED -> delete(fault);
      case RECORDS_FAILOVER -> partition(fault);
      default -> restore(fault);
    }
  }

  private void befall(SimReplica process, Fate fate, SimFault fault) {
    records.troubles().befall(process.machine(), fate, fault.millis());
  }

  private void slow(SimFault fault) {
    world.tally.count(Exercised.RECORDS_SLOW);
    long slowest = world.scenario.shape().ttlMillis() * (fault.detail() + 1) / 64;
    records.troubles().slow(slowest, fault.millis());
  }

  /** It refuses everything, or says nothing. */
  private void unavailable(SimFault fault) {
    world.tally.count(Exercised.RECORDS_UNAVAILABLE);
    if (fault.detail() % 2 == 0) {
      records.troubles().refuse(fault.millis());
    } else if (records.machine().isUp()) {
      records.machine().crash();
      injector.later(fault, this::restart);
    }
  }

  private void restart() {
    if (!records.machine().isUp()) {
      records.machine().start();
    }
  }

  /** Sometimes no process survives that had seen the record: then only the fences remember. */
  private void delete(SimFault fault) {
    if (mayGoBack()) {
      if (fault.detail() % 4 == 0) {
        world.processes.forEach(process -> injector.crash(process, fault));
      }
      world.tally.count(Exercised.RECORD_DELETED);
      int election = fault.detail() % world.scenario.shape().elections();
      records.delete(SimStanding.election(election));
    }
  }

  /** The last writes are gone, as after a failover that lost them; or many are. */
  private void restore(SimFault fault) {
    if (mayGoBack()) {
      world.tally.count(Exercised.RECORDS_RESTORED);
      int detail = fault.detail();
      records.restore(detail % 2 == 0 ? 1 + detail / 8 : records.changes() * (detail + 1) / 64);
    }
  }

  /** The replica's side has nobody, or some of the processes. */
  private void partition(SimFault fault) {
    if (mayGoBack()) {
      int replicated = records.changes();
      cutOff(fault, false);
      injector.later(
          fault,
          () -> {
            world.tally.count(Exercised.RECORDS_FAILOVER);
            records.failOver(replicated);
            cutOff(fault, true);
          });
    }
  }

  private void cutOff(SimFault fault, boolean fromReplica) {
    for (int i = 0; i < world.processes.size(); i++) {
      boolean isWithReplica = (fault.target() >> i & 1) == 0;
      if (isWithReplica != fromReplica) {
        injector.cutBoth(world.processes.get(i).machine(), records.machine(), fault);
      }
    }
  }

  private boolean mayGoBack() {
    return records.changes() > 0 && ++goingsBack <= MAX_GOINGS_BACK;
  }

  @Override
  public void heal() {
    records.troubles().end();
    restart();
  }
}
