package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.StoredLog;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.CopyFile;
import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.NodeIdentity;
import dev.incumbent.cluster.folder.StartRefusals;
import dev.incumbent.core.machine.StateConfig;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Checks that a data directory matches a node's configuration. */
final class DirectoryCheck {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.node");

  private DirectoryCheck() {}

  /**
   * Opens and checks the data directory.
   *
   * @throws dev.incumbent.error.RejectedException if the node must not start on it
   */
  static DataDirectory open(NodeConfig config, SystemSources sources) {
    try {
      if (!acceptsEmpty(config) && DataDirectory.isEmpty(config.data())) {
        throw emptyDirectory(config, "is empty");
      }
      DataDirectory directory = DataDirectory.open(config.data(), sources.random());
      boolean fits = false;
      try {
        requireFits(config, directory.identity());
        var _ = asked(config, directory, sources.wall().epochMillis());
        fits = true;
        return directory;
      } finally {
        if (!fits) {
          directory.close();
        }
      }
    } catch (IOException e) {
      throw unusable(config, e.toString());
    }
  }

  /** Checks what can be checked without creating, locking or changing the directory. */
  static void inspect(NodeConfig config) {
    Path existing = config.data().toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      throw unusable(config, existing + " is not a directory that this user can write to");
    }
    try {
      CopyFile.requireFinished(config.data());
      Optional<NodeIdentity> identity = DataDirectory.findIdentity(config.data());
      if (identity.isEmpty() && !acceptsEmpty(config)) {
        throw emptyDirectory(config, "is empty");
      }
      DataDirectory.requireNotRefused(config.data());
      identity.ifPresent(it -> requireFits(config, it));
    } catch (IOException e) {
      throw unusable(config, e.toString());
    }
  }

  /**
   * Reads the whole log, which can take a second.
   *
   * @throws dev.incumbent.error.RejectedException if it is damaged or has lost entries (S-11)
   */
  static void requireIntactLog(DataDirectory directory) {
    Optional<FormedCluster> group = directory.identity().group();
    try {
      if (group.isPresent()) {
        new StoredLog(directory.raft(), group.get().formation().toUuid()).check();
      }
    } catch (IOException e) {
      throw StartRefusals.refusal(
          e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()),
          directory.path().toString(),
          "put the original files back, or " + StartRefusals.REJOIN);
    }
  }

  private static RuntimeException unusable(NodeConfig config, String why) {
    return StartRefusals.refusal(
        "data directory " + config.data() + " cannot be used: " + why,
        config.data().toString(),
        "specify a directory that this process can read and write");
  }

  private static void requireFits(NodeConfig config, NodeIdentity identity) {
    if (identity.group().isPresent()) {
      requireMember(config, identity, identity.group().orElseThrow());
    } else if (!acceptsEmpty(config)) {
      throw emptyDirectory(config, "has a node id but no cluster yet");
    } else if (!config.mayForm() && Files.exists(DataDirectory.copyIn(config.data()))) {
      throw StartRefusals.refusal(
          "data directory "
              + config.data()
              + " holds a restored backup, so it cannot join a cluster",
          config.data().toString(),
          "start every restored node with NodeConfig.bootstrap and the same NodeConfig.peers,"
              + " which must list it; to join a running cluster, use an empty data directory");
    }
  }

  private static boolean acceptsEmpty(NodeConfig config) {
    return config.bootstrap() || config.join();
  }

  private static RuntimeException emptyDirectory(NodeConfig config, String how) {
    return StartRefusals.refusal(
        "data directory " + config.data() + " " + how,
        config.data().toString(),
        "start every node of a new cluster with NodeConfig.bootstrap and the same"
            + " NodeConfig.peers; start an existing member with its original data directory, and a"
            + " new or replacement node with NodeConfig.join");
  }

  private static void requireMember(NodeConfig config, NodeIdentity identity, FormedCluster group) {
    FormedCluster.Member member = identity.self();
    if (!member.front().equals(config.listen()) || !member.raft().equals(config.raft())) {
      throw anotherNodesDirectory(config, group, member);
    }
    requireSame(config, group);
    if (config.bootstrap()) {
      LOG.log(
          Level.INFO,
          "bootstrap is ignored: the data directory already belongs to cluster {0}",
          group.cluster());
    }
  }

  private static RuntimeException anotherNodesDirectory(
      NodeConfig config, FormedCluster group, FormedCluster.Member member) {
    String there =
        group.memberAt(config.listen()).map(m -> ", which is node " + m.node()).orElse("");
    String message =
        String.format(
            "data directory %s belongs to node %s at %s (Raft at %s), not to a node at"
                + " %s (Raft at %s)%s",
            config.data(),
            member.node(),
            member.front(),
            member.raft(),
            config.listen(),
            config.raft(),
            there);
    return StartRefusals.refusal(
        message,
        config.listen().toString(),
        "start each node with its own addresses and its own data directory");
  }

  private static void requireSame(NodeConfig config, FormedCluster group) {
    List<Address> peers = List.copyOf(new TreeSet<>(config.peers()));
    // Once the members can change, the list is only a hint of where to find them.
    boolean fixed = !config.join() && group.revision().equals(FormedCluster.Revision.FIRST);
    if (fixed && !peers.isEmpty() && !peers.equals(group.fronts())) {
      throw StartRefusals.refusal(
          "data directory "
              + config.data()
              + " belongs to cluster "
              + group.cluster()
              + " with the nodes "
              + group.fronts()
              + ", not "
              + peers,
          peers.toString(),
          "use the peer list that the cluster was formed with (NodeConfig.peers), or"
              + " the data directory of the intended cluster");
    }
    FormedCluster.Settings asked = settings(config.settings(), group.settings());
    if (!asked.equals(group.settings())) {
      throw StartRefusals.refusal(
          "cluster " + group.cluster() + " was formed with " + group.settings() + ", not " + asked,
          asked.toString(),
          "omit these settings, or use the original values");
    }
  }

  /**
   * Returns the configured settings, with values from {@code otherwise} for those that are unset.
   */
  static FormedCluster.Settings settings(
      NodeConfig.Settings asked, FormedCluster.Settings otherwise) {
    return new FormedCluster.Settings(
        asked.historyKept().orElse(otherwise.historyKept()),
        asked.maxTtl().map(ttl -> ttl.toMillis()).orElse(otherwise.maxTtlMillis()),
        otherwise.copy());
  }

  /** Returns the settings for forming a new cluster, including any backup to restore. */
  static FormedCluster.Settings asked(NodeConfig config, DataDirectory directory, long nowMillis) {
    FormedCluster.Settings settings = settings(config.settings(), defaults());
    return settings.withCopy(
        Restore.find(directory, NodeServices.stateConfig(settings), nowMillis));
  }

  static FormedCluster.Settings defaults() {
    StateConfig config = StateConfig.defaults();
    return new FormedCluster.Settings(config.historyKept(), config.maxTtl().toMillis());
  }
}
