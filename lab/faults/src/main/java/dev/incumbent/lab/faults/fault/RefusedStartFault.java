package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.Directories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * Starts a node on a data directory that lacks its votes. The node must refuse to start (S-11), and
 * the other nodes must continue. Healing restores the original directory.
 */
record RefusedStartFault(String description, Corruption corruption) implements Fault {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int REFUSAL_EXIT_CODE = 2;

  /** Puts a crashed node's data directory into a state that the node must reject. */
  @FunctionalInterface
  interface Corruption {
    void apply(LabProcess victim, Path data, Path original) throws InterruptedException;
  }

  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    Path data = cluster.dataDirectory(victim.host());
    Path original = data.resolveSibling(data.getFileName() + ".own");
    victim.crash();
    corruption.apply(victim, data, original);
    victim.restart();
    Optional<ProcessExit> exit = victim.awaitExit(TIMEOUT);
    boolean othersWrote = cluster.awaitWrite(TIMEOUT);
    return new Rejected(
        victim, victim + " on " + description, data, original, evidence(exit, othersWrote));
  }

  /** Replaces the data directory with an empty one. */
  static void wiped(LabProcess victim, Path data, Path original) {
    Directories.move(data, original);
    Directories.create(data);
  }

  /** Copies the data directory, runs the node again, and then restores the outdated copy. */
  static void copied(LabProcess victim, Path data, Path original) throws InterruptedException {
    Path copy = data.resolveSibling(data.getFileName() + ".copy");
    Directories.copy(data, copy);
    victim.restart();
    victim.awaitReady();
    victim.crash();
    Directories.move(data, original);
    Directories.move(copy, data);
  }

  /**
   * Returns evidence that the node exited with the expected code and message while the cluster
   * accepted writes; empty if not.
   */
  static String evidence(Optional<ProcessExit> exit, boolean othersWrote) {
    return exit.filter(e ->
            othersWrote && e.code() == REFUSAL_EXIT_CODE && e.stderr().contains("lost its votes"))
        .map(e -> "refused with " + e.code() + ", the others wrote on: " + lastLine(e.stderr()))
        .orElse("");
  }

  static String lastLine(String stderr) {
    return stderr.strip().substring(stderr.strip().lastIndexOf('\n') + 1);
  }

  /** The injected fault, which keeps the original directory and restores it on healing. */
  record Rejected(LabProcess victim, String target, Path data, Path original, String evidence)
      implements Injected {
    @Override
    public String heal() throws InterruptedException {
      if (victim.process().isAlive()) {
        victim.crash();
      }
      Directories.delete(data);
      Directories.move(original, data);
      victim.restart();
      victim.awaitReady();
      return evidence;
    }
  }
}
