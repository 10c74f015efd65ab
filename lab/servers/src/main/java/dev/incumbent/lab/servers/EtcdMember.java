package dev.incumbent.lab.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The identity and addresses of one member of an etcd cluster.
 *
 * @param initialCluster every member as {@code NAME=PEER_URL}, separated by commas
 */
public record EtcdMember(
    String name, Path data, String clientUrl, String peerUrl, String initialCluster) {

  /** Returns the command that runs this member, as a new, mutable list. */
  public List<String> command(String etcd) {
    return new ArrayList<>(
        List.of(
            etcd,
            "--name=" + name,
            "--data-dir=" + data,
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=" + initialCluster));
  }
}
