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
 * Simulates a simultaneous power loss on all nodes, which discards everything that was not synced,
 * including directory entries. The nodes are restarted first, so that their syncs are tracked.
 */
record PowerLossFault() implements DiskFault {
  private static final int SIGKILL_EXIT_CODE = 128 + 9;

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    TrackedNodes tracked = trackSyncs(cluster);
    for (LabProcess node : cluster.nodes()) {
      node.awaitReady();
    }
    return tracked;
  }

  /** Restarts every node with its syncs tracked. Does not wait until the nodes are ready. */
  static TrackedNodes trackSyncs(LabCluster cluster) throws InterruptedException {
    Map<LabProcess, TrackedNode> tracked = new LinkedHashMap<>();
    for (LabProcess node : cluster.nodes()) {
      node.crash();
      Map<String, String> before = new TreeMap<>(node.environment());
      SyncedFiles syncedFiles = SyncedFiles.of(cluster.dataDirectory(node.host()), node.host());
      node.preload(syncedFiles.library(), syncedFiles.environment());
      node.restart();
      tracked.put(node, new TrackedNode(syncedFiles, before));
    }
    return new TrackedNodes(tracked);
  }

  private record TrackedNode(SyncedFiles syncedFiles, Map<String, String> environmentBefore) {}

  /** Returns evidence that all nodes were killed and kept only their synced data; empty if not. */
  static String evidence(List<Integer> codes, Map<String, SyncedFiles.Loss> losses) {
    boolean happened =
        codes.stream().allMatch(c -> c == SIGKILL_EXIT_CODE)
            && losses.values().stream().allMatch(l -> l.files() > 0);
    List<String> descriptions = new ArrayList<>();
    losses.forEach((node, loss) ->
        descriptions.add(
            node
                + " has "
                + loss.files()
                + " files, "
                + loss.changed()
                + " lost what was not synced"));
    return happened ? "killed with " + codes + "; " + String.join(", ", descriptions) : "";
  }

  record TrackedNodes(Map<LabProcess, TrackedNode> tracked) implements Injected {
    @Override
    public String target() {
      return "all nodes";
    }

    @Override
    public String heal() throws InterruptedException {
      String evidence = cutPower();
      tracked.keySet().forEach(LabProcess::restart);
      for (LabProcess node : tracked.keySet()) {
        node.awaitReady();
      }
      return evidence;
    }

    /** Kills every node and discards its unsynced data. */
    String cutPower() throws InterruptedException {
      tracked.keySet().forEach(n -> n.process().signal("KILL"));
      List<Integer> codes = new ArrayList<>();
      Map<String, SyncedFiles.Loss> losses = new TreeMap<>();
      for (LabProcess node : tracked.keySet()) {
        codes.add(node.crash());
      }
      for (Map.Entry<LabProcess, TrackedNode> entry : tracked.entrySet()) {
        LabProcess node = entry.getKey();
        losses.put(node.toString(), entry.getValue().syncedFiles().discardUnsynced());
        node.environment().clear();
        node.environment().putAll(entry.getValue().environmentBefore());
      }
      return evidence(codes, losses);
    }
  }
}
