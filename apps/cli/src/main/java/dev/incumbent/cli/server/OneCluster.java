package dev.incumbent.cli.server;

import dev.incumbent.cluster.members.ClusterMembers;

/**
 * A check of the built-in cluster for the commands that otherwise use only the coordinator's port.
 */
public final class OneCluster {
  private OneCluster() {}

  /** Throws a {@code RejectedException} if the URI's addresses answer for different clusters. */
  public static void require(String uri) throws InterruptedException {
    ClusterMembers.of(uri).requireOneCluster();
  }
}
