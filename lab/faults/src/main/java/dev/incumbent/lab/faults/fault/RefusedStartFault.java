package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.Folders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * A node is started on a folder that does not know what the node voted: it must refuse (S-11), and
 * the others go on. Then it gets its own folder back.
 */
record RefusedStartFault(String folder, Prepared prepared) implements Fault {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int REJECTED = 2;

  /** Brings a crashed node's folder into the state that it must refuse. */
  @FunctionalInterface
  interface Prepared {
    void prepare(LabProcess victim, Path data, Path own) throws InterruptedException;
  }

  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess victim = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    Path data = cluster.dataFolder(victim.host());
    Path own = data.resolveSibling(data.getFileName() + ".own");
    victim.crash();
    prepared.prepare(victim, data, own);
    victim.restart();
    Optional<ProcessExit> exit = victim.findEnding(PATIENCE);
    boolean others = cluster.awaitWrite(PATIENCE);
    return new Kept(victim, victim + " on " + folder, data, own, shown(exit, others));
  }

  /** The node's folder is emptied. */
  static void wiped(LabProcess victim, Path data, Path own) {
    Folders.move(data, own);
    Folders.make(data);
  }

  /** A copy of the folder is put in its place, after the node ran on. */
  static void copied(LabProcess victim, Path data, Path own) throws InterruptedException {
    Path copy = data.resolveSibling(data.getFileName() + ".copy");
    Folders.copy(data, copy);
    victim.restart();
    victim.awaitReady();
    victim.crash();
    Folders.move(data, own);
    Folders.move(copy, data);
  }

  /** That it refused by itself, in so many words, while others wrote; empty if it did not. */
  static String shown(Optional<ProcessExit> exit, boolean othersWrote) {
    return exit.filter(
            e -> othersWrote && e.code() == REJECTED && e.said().contains("lost its votes"))
        .map(e -> "refused with " + e.code() + ", the others wrote on: " + lastLine(e.said()))
        .orElse("");
  }

  static String lastLine(String said) {
    return said.strip().substring(said.strip().lastIndexOf('\n') + 1);
  }

  /** The node's own folder is kept, and put back in the end. */
  record Kept(LabProcess victim, String target, Path data, Path own, String shown)
      implements Injected {
    @Override
    public String heal() throws InterruptedException {
      if (victim.process().isAlive()) {
        victim.crash();
      }
      Folders.delete(data);
      Folders.move(own, data);
      victim.restart();
      victim.awaitReady();
      return shown;
    }
  }
}
