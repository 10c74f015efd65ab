package dev.incumbent.lab.demo;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.ChildProcess;
import java.util.List;
import java.util.stream.IntStream;

/** Puts the scene in order after somebody else has ended one of its processes. */
final class ProcessRepair {
  private final DemoCluster cluster;
  private final Narrator narrator;

  ProcessRepair(DemoCluster cluster, Narrator narrator) {
    this.cluster = cluster;
    this.narrator = narrator;
  }

  /**
   * Records what somebody else has ended and starts again what is down; nothing if none has.
   *
   * @param halfDone whether a phase was given up, which may have left anything behind
   */
  void afterDisturbance(boolean halfDone) throws InterruptedException, PhaseFailedException {
    List<ChildProcess> ended = cluster.disturbances().take();
    if (ended.isEmpty() && !halfDone) {
      return;
    }
    ended.forEach(this::record);
    if (!cluster.database().isAlive()) {
      cluster.database().start(cluster.promises());
    }
    cluster.startNodes(
        IntStream.range(0, cluster.cluster().size())
            .filter(node -> !cluster.cluster().process(node).isAlive())
            .boxed()
            .toList());
    startContenders();
  }

  private void record(ChildProcess child) {
    String process = cluster.processOf(child);
    narrator.say(process + " was killed from outside the demo: restarting what is down");
    cluster.record(new HistoryEvent.Killed(process, System.nanoTime()));
    String evidence = "process " + child.pid() + " exited with code " + child.exitCode();
    cluster.record(new HistoryEvent.Fault("kill by somebody else", process, evidence));
  }

  /** One that a phase had stopped goes on. */
  private void startContenders() {
    for (int contender : cluster.contenders()) {
      ChildProcess child = cluster.contestant(contender).child();
      if (child.isAlive()) {
        child.signal("CONT");
        child.say("go");
      } else {
        var unused = cluster.startContender(contender);
      }
    }
  }
}
