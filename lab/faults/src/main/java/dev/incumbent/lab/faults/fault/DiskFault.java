package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.machine.LabRequirement;
import java.util.Optional;

/**
 * A fault of what nodes have stored: a library that is compiled for the run brings it, or sees it.
 */
interface DiskFault extends Fault {
  @Override
  default Layer layer() {
    return Layer.ALONE;
  }

  @Override
  default Optional<LabRequirement> need() {
    return Optional.of(LabRequirement.COMPILER);
  }
}
