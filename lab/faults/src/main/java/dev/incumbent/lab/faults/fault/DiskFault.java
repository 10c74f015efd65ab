package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.machine.LabRequirement;
import java.util.Optional;

/** A fault of the nodes' storage, injected or observed by a library compiled for the run. */
interface DiskFault extends Fault {
  @Override
  default Layer layer() {
    return Layer.ALONE;
  }

  @Override
  default Optional<LabRequirement> requirement() {
    return Optional.of(LabRequirement.COMPILER);
  }
}
