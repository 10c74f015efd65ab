package dev.incumbent.lab.simulation.fault;

import dev.incumbent.lab.simulation.client.SimProcess;

/** The faults that are specific to one kind of coordinator. */
public interface CoordinatorFaults {
  /**
   * Injects one fault.
   *
   * @param process the affected process, if the fault affects one
   */
  void inject(SimFault fault, SimProcess process);

  /** Ends every outage, slowdown and lag of the coordinator. */
  void heal();
}
