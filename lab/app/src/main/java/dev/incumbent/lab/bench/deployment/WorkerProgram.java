package dev.incumbent.lab.bench.deployment;

import dev.incumbent.lab.bench.candidate.ManyElectionsCandidate;
import dev.incumbent.lab.bench.wire.HeldElections;
import dev.incumbent.lab.bench.wire.RenewingSessions;

/** The role of a worker process. Each system has a program for it. */
public enum WorkerProgram {
  /** Campaigns in many elections. */
  MASS(ManyElectionsCandidate.class, "Mass"),

  /** Renews many sessions, each as soon as its previous renewal is acknowledged. */
  RENEWALS(RenewingSessions.class, "Renewals"),

  /** Holds many elections, and is otherwise idle. */
  HOLDER(HeldElections.class, "Mass");

  private final Class<?> mainClass;
  private final String peerSuffix;

  WorkerProgram(Class<?> mainClass, String peerSuffix) {
    this.mainClass = mainClass;
    this.peerSuffix = peerSuffix;
  }

  /** The main class of Incumbent's program. */
  String mainClass() {
    return mainClass.getName();
  }

  /** The suffix of the main class of a peer's program. */
  public String peerSuffix() {
    return peerSuffix;
  }
}
