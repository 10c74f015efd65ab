package dev.incumbent.lab.demo;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.ChildProcess;
import java.util.List;
import java.util.stream.IntStream;

/** Restores the demo's processes after an external kill or an aborted phase. */
final class ProcessRepair {
  private final DemoCluster cluster;
  private final Narrator narrator;

  ProcessRepair(DemoCluster cluster, Narrator narrator) {
    this.cluster = cluster;
    this.narrator = narrator;
  }

  /**
   * Records the external kills, and restarts what is down. Does nothing if there was no kill and no
   * aborted phase.
   *
   * @param phaseAborted whether a phase was aborted, which may have left processes paused or dead
   */
  void restoreProcesses(boolean phaseAborted) throws InterruptedException, PhaseFailedException {
    List<ChildProcess> killed = cluster.externalKills().drain();
    if (killed.isEmpty() && !phaseAborted) {
      return;
    }
    killed.forEach(this::record);
    if (!cluster.database().isAlive()) {
      cluster.database().start(cluster.liveness());
    }
    cluster.startNodes(
        IntStream.range(0, cluster.cluster().size())
            .filter(node -> !cluster.cluster().process(node).isAlive())
            .boxed()
            .toList());
    startCandidates();
  }

  private void record(ChildProcess child) {
    String process = cluster.processOf(child);
    narrator.print(process + " was killed from outside the demo: restarting what is down");
    cluster.record(new HistoryEvent.Killed(process, System.nanoTime()));
    String evidence = "process " + child.pid() + " exited with code " + child.exitCode();
    cluster.record(new HistoryEvent.Fault("kill by somebody else", process, evidence));
  }

  /** Also resumes any candidate that a phase left paused. */
  private void startCandidates() {
    for (int number : cluster.candidateNumbers()) {
      ChildProcess child = cluster.candidate(number).child();
      if (child.isAlive()) {
        child.signal("CONT");
        child.say("go");
      } else {
        var _ = cluster.startCandidate(number);
      }
    }
  }
}
