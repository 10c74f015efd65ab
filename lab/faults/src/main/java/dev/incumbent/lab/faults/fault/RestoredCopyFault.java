package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.Directories;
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
 * Restores a node's data directory from a copy made since its last start. A minority of its peers
 * crashes after the copy. The remaining peers continue, and start late when all nodes restart. The
 * peers that know what the copy lacks are therefore absent, and the node must still refuse to start
 * (S-11).
 */
record RestoredCopyFault() implements Fault {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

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
    Path data = cluster.dataDirectory(victim.host());
    Path original = data.resolveSibling(data.getFileName() + ".own");
    Path copy = data.resolveSibling(data.getFileName() + ".copy");
    victim.process().signal("STOP");
    Directories.copy(data, copy);
    victim.process().signal("CONT");
    for (LabProcess member : leaving) {
      awaitNewerStartMarker(cluster.dataDirectory(member.host()), copy);
      member.crash();
    }
    boolean wroteBefore = cluster.awaitWrite(TIMEOUT);
    victim.crash();
    for (LabProcess member : late) {
      member.crash();
    }
    Directories.move(data, original);
    Directories.move(copy, data);
    leaving.forEach(LabProcess::restart);
    victim.restart();
    Optional<ProcessExit> exit = victim.awaitExit(TIMEOUT);
    late.forEach(LabProcess::restart);
    boolean wroteAfter = wroteBefore && cluster.awaitWrite(TIMEOUT);
    String target = victim + " on a copy made while it ran";
    return new RefusedStartFault.Rejected(
        victim, target, data, original, RefusedStartFault.evidence(exit, wroteAfter));
  }

  /** Waits until the peer has recorded a start marker of the node that the copy lacks. */
  private static void awaitNewerStartMarker(Path peer, Path copy) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!hasNewerStartMarker(peer, copy)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("no mark later than the copy is shown to " + peer);
      }
      Thread.sleep(50);
    }
  }

  private static boolean hasNewerStartMarker(Path peer, Path copy) {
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
