package dev.incumbent.lab.simulation.cluster;

/** A point in the protocol that a script can wait for, where a fixed time would be imprecise. */
public enum Moment {
  /** A process's work has found its leadership valid, but has not sent its write yet. */
  VALIDITY_CHECKED,
  /** A process has sent a renewal, which has not arrived. */
  RENEWAL_SENT,
  /** A node has sent a process the acknowledgement of a renewal, which has not arrived. */
  RENEWAL_ACKNOWLEDGED
}
