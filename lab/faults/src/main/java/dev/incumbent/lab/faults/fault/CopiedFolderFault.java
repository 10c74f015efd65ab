package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A node's folder is put back from a copy that was made since its last start. A minority of the
 * others leaves after that, the rest goes on and is late when all start again: what the copy lacks
 * only those know who are not there, and it must be refused all the same (S-11).
 */
record CopiedFolderFault() implements Fault {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Override
  public Layer layer() {
    return Layer.ALONE;
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    List<LabProcess> others = new ArrayList<>(cluster.nodes());
    LabProcess victim = others.remove(random.nextInt(others.size()));
    List<LabProcess> leaving = others.subList(0, others.size() / 2);
    List<LabProcess> late = others.subList(others.size() / 2, others.size());
    Path data = cluster.dataFolder(victim.host());
    Path own = data.resolveSibling(data.getFileName() + ".own");
    Path copy = data.resolveSibling(data.getFileName() + ".copy");
    victim.process().signal("STOP");
    Folders.copy(data, copy);
    victim.process().signal("CONT");
    for (LabProcess member : leaving) {
      awaitLaterMark(cluster.dataFolder(member.host()), copy);
      member.crash();
    }
    boolean wentOn = cluster.awaitWrite(PATIENCE);
    victim.crash();
    for (LabProcess member : late) {
      member.crash();
    }
    Folders.move(data, own);
    Folders.move(copy, data);
    leaving.forEach(LabProcess::restart);
    victim.restart();
    Optional<ProcessExit> exit = victim.findEnding(PATIENCE);
    late.forEach(LabProcess::restart);
    boolean goOn = wentOn && cluster.awaitWrite(PATIENCE);
    String target = victim + " on a copy made while it ran";
    return new RefusedStartFault.Kept(
        victim, target, data, own, RefusedStartFault.shown(exit, goOn));
  }

  /** Until that peer remembers more of the node than the copy has. */
  private static void awaitLaterMark(Path peer, Path copy) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!knowsMore(peer, copy)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("no mark later than the copy is shown to " + peer);
      }
      Thread.sleep(50);
    }
  }

  private static boolean knowsMore(Path peer, Path copy) {
    try {
      String node = Files.readAllLines(copy.resolve("node")).get(1).replace("node ", "start ");
      String starts = Files.readString(copy.resolve("starts"));
      return Files.readAllLines(peer.resolve("peers")).stream()
          .filter(line -> line.startsWith(node))
          .anyMatch(line -> !starts.contains(line.substring(line.lastIndexOf(' ') + 1)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
