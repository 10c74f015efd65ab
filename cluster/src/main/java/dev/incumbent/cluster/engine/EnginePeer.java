package dev.incumbent.cluster.engine;

import dev.incumbent.election.internal.Ranges;
import java.util.Objects;
import org.jetbrains.annotations.ApiStatus;

/**
 * One voter of the group.
 *
 * @param nodeId unique in the group
 * @param raftAddress the address for its peers
 * @param frontAddress the address for its clients, which is sent in redirects
 */
@ApiStatus.Internal
public record EnginePeer(String nodeId, HostPort raftAddress, HostPort frontAddress) {

  public EnginePeer {
    Objects.requireNonNull(raftAddress, "raftAddress");
    Objects.requireNonNull(frontAddress, "frontAddress");
    if (nodeId.isEmpty()) {
      throw new IllegalArgumentException("the node id must not be empty");
    }
  }

  /**
   * A host name or address and a port, written {@code host:port} ({@code [host]:port} for IPv6).
   */
  public record HostPort(String host, int port) {

    public HostPort {
      if (host.isEmpty()) {
        throw new IllegalArgumentException(
            "the host must not be empty: expected a host name or an IP address");
      }
      Ranges.require("port", port, 1, 65_535);
    }

    @Override
    public String toString() {
      return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
    }
  }
}
