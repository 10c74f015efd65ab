package dev.incumbent.fencing.internal;

import java.util.OptionalInt;

/** A fence whose record is replicated separately from the data that it protects. */
public interface ReplicatedFence {
  /** Asks the store how many replicas the record has. Empty if it does not exist. */
  OptionalInt findReplicas();
}
