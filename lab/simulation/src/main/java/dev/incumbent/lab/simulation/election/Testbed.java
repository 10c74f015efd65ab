package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.runtime.SimMachine;

/**
 * Five candidates and a store in virtual time, into which the election lab injects a failure.
 *
 * <p>Candidate {@code i} runs at site {@code i}, beside one member of the coordinator if that is
 * replicated. A coordinator that is a single server has a site of its own. The store is reachable
 * from every site at all times.
 */
public interface Testbed {
  /** The number of candidates. */
  int CANDIDATES = 5;

  /** The site of a coordinator that is a single server. */
  int SERVER_SITE = CANDIDATES;

  /** The session, lease or failure-detection timeout of every algorithm. */
  long SESSION_MILLIS = 6_000;

  /** The trace of this run, which also holds its virtual time. */
  ElectionTrace trace();

  /** Starts all nodes, and runs them until the trace's end. */
  void run();

  /** Kills a candidate's process. Its peers are not notified. */
  void crash(int candidate);

  /** The machine of a candidate's process, which can be paused and has a clock. */
  SimMachine machine(int candidate);

  /** Cuts or restores both directions of the link between two sites. */
  void link(int site, int otherSite, boolean up);

  /** The hooks around the candidates' writes. */
  WriteHooks writes();
}
