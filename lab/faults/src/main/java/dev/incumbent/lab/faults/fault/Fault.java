package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.machine.LabRequirement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** One kind of fault. Not thread-safe. */
public interface Fault {
  /** What a fault affects. Two faults of the same layer are never combined. */
  enum Layer {
    NETWORK,
    PROCESS,
    /**
     * Never combined with another fault, because that would hide its evidence, or because it starts
     * nodes, which must be able to reach their peers.
     */
    ALONE
  }

  Layer layer();

  /** Returns what this fault requires in addition to a lab. */
  default Optional<LabRequirement> requirement() {
    return Optional.empty();
  }

  /**
   * How the cluster must work around a fault that is not healed.
   *
   * @param failover how long it may take to get a working Raft leader
   * @param keepsLeaderships whether leaderships with the default TTL must continue
   */
  record Tolerance(Duration failover, boolean keepsLeaderships) {}

  /** Empty if work need only resume after healing. Otherwise the layer must be {@code ALONE}. */
  default Optional<Tolerance> tolerance() {
    return Optional.empty();
  }

  /** Injects the fault into targets chosen with {@code random}. */
  Injected inject(LabCluster cluster, Random random) throws InterruptedException;

  /** An active fault. */
  interface Injected {
    /** Describes the fault's target. */
    String target();

    /** Returns the candidates that may lose their leaderships, or {@code *} for all. */
    default List<String> affectedCandidates() {
      return List.of("*");
    }

    /** Undoes the fault, and returns evidence that it took effect; empty if there is none. */
    String heal() throws InterruptedException;
  }
}
