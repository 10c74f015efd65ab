package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.SyncedFiles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * All nodes lose their power at once, and with it all that they had not synced, names in folders
 * included. They are started anew before, so that what they sync is followed.
 */
record PowerLossFault() implements DiskFault {
  private static final int KILLED = 128 + 9;

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    Powered powered = follow(cluster);
    for (LabProcess node : cluster.nodes()) {
      node.awaitReady();
    }
    return powered;
  }

  /** Restarts every node so that its syncs are followed; does not wait until they are ready. */
  static Powered follow(LabCluster cluster) throws InterruptedException {
    Map<LabProcess, Followed> followed = new LinkedHashMap<>();
    for (LabProcess node : cluster.nodes()) {
      node.crash();
      Map<String, String> before = new TreeMap<>(node.environment());
      SyncedFiles syncedFiles = SyncedFiles.of(cluster.dataFolder(node.host()), node.host());
      node.preload(syncedFiles.library(), syncedFiles.environment());
      node.restart();
      followed.put(node, new Followed(syncedFiles, before));
    }
    return new Powered(followed);
  }

  private record Followed(SyncedFiles shadow, Map<String, String> environmentBefore) {}

  /** That all were killed, and all have what they had synced, no more; empty if not. */
  static String shown(List<Integer> codes, Map<String, SyncedFiles.Loss> losses) {
    boolean happened =
        codes.stream().allMatch(c -> c == KILLED)
            && losses.values().stream().allMatch(l -> l.files() > 0);
    List<String> told = new ArrayList<>();
    losses.forEach(
        (node, loss) ->
            told.add(
                node
                    + " has "
                    + loss.files()
                    + " files, "
                    + loss.changed()
                    + " lost what was not synced"));
    return happened ? "killed with " + codes + "; " + String.join(", ", told) : "";
  }

  record Powered(Map<LabProcess, Followed> followed) implements Injected {
    @Override
    public String target() {
      return "all nodes";
    }

    @Override
    public String heal() throws InterruptedException {
      String evidence = cut();
      followed.keySet().forEach(LabProcess::restart);
      for (LabProcess node : followed.keySet()) {
        node.awaitReady();
      }
      return evidence;
    }

    /** Kills every node, and takes away what it had not synced. */
    String cut() throws InterruptedException {
      followed.keySet().forEach(n -> n.process().signal("KILL"));
      List<Integer> codes = new ArrayList<>();
      Map<String, SyncedFiles.Loss> losses = new TreeMap<>();
      for (LabProcess node : followed.keySet()) {
        codes.add(node.crash());
      }
      for (Map.Entry<LabProcess, Followed> entry : followed.entrySet()) {
        LabProcess node = entry.getKey();
        losses.put(node.toString(), entry.getValue().shadow().lose());
        node.environment().clear();
        node.environment().putAll(entry.getValue().environmentBefore());
      }
      return shown(codes, losses);
    }
  }
}
