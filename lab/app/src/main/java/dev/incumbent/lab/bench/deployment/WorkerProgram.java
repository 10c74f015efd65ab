package dev.incumbent.lab.bench.deployment;

import dev.incumbent.lab.bench.candidate.ManyElectionsCandidate;
import dev.incumbent.lab.bench.wire.HeldElections;
import dev.incumbent.lab.bench.wire.RenewingSessions;

/** What a process beside the candidates does; each side has a program for it. */
public enum WorkerProgram {
  /** Stands in many elections at once. */
  MASS(ManyElectionsCandidate.class, "Mass"),

  /** Renews many sessions, each as soon as its last renewal was acknowledged. */
  RENEWALS(RenewingSessions.class, "Renewals"),

  /** Holds many elections, and does nothing else. */
  HOLDER(HeldElections.class, "Mass");

  private final Class<?> ours;
  private final String peers;

  WorkerProgram(Class<?> ours, String peers) {
    this.ours = ours;
    this.peers = peers;
  }

  /** The name of our program. */
  String ours() {
    return ours.getName();
  }

  /** The last part of the name of a peer's program. */
  public String peers() {
    return peers;
  }
}
