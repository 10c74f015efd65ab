package dev.incumbent.fencing.internal;

import dev.incumbent.fencing.ManagedFence;
import java.util.OptionalInt;

/** Implemented by a provider whose fences are replicated separately from the data. */
public interface FenceReplicas {
  /**
   * Asks the store how many replicas a fence has. Empty if it does not exist.
   *
   * @param fence one that this provider has opened
   */
  OptionalInt findReplicas(ManagedFence fence);
}
