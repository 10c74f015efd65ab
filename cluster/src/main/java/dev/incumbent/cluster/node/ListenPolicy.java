package dev.incumbent.cluster.node;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.StartRefusals;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decides where a node may listen. One that requires TLS may listen anywhere. One that accepts
 * plain connections may listen on loopback and, if configured to, on one private address.
 *
 * <p>The listen address is never a wildcard, because it is advertised to clients and peers.
 */
final class ListenPolicy {
  private static final String PRIVATE =
      "10/8, 172.16/12, 192.168/16, 169.254/16, fc00::/7, fe80::/10";

  private static final String NO_WILDCARD =
      "a specific address of this machine. Only NodeConfig.bind may be a wildcard, on a node that has"
          + " NodeConfig.credential and accepts no plain connections";

  private final boolean insecureNetwork;

  ListenPolicy(boolean insecureNetwork) {
    this.insecureNetwork = insecureNetwork;
  }

  /**
   * Checks a node's addresses.
   *
   * @return whether it accepts plain connections beyond loopback
   * @throws RejectedException if they are refused
   */
  static boolean requireAllowed(NodeConfig config) {
    if (config.listen().host().matches("[0.:]+")) {
      throw refusal(config.listen(), "is a wildcard", NO_WILDCARD);
    }
    if (config.credential().isEmpty() || config.insecureNetwork()) {
      return new ListenPolicy(config.insecureNetwork()).requireAllowed(config.bindAddress());
    }
    resolve(config.bindAddress());
    return false;
  }

  /**
   * Checks an address to listen on.
   *
   * @return whether it is not a loopback address
   * @throws RejectedException if it is not allowed
   */
  boolean requireAllowed(Address listen) {
    boolean beyond = false;
    for (InetAddress address : resolve(listen)) {
      if (address.isAnyLocalAddress()) {
        throw refusal(listen, "is a wildcard", NO_WILDCARD);
      }
      if (!address.isLoopbackAddress()) {
        requirePrivate(listen, address);
        beyond = true;
      }
    }
    return beyond;
  }

  /**
   * Returns a warning if this node listens on loopback while peers are on other machines, as
   * happens on Debian, which resolves its own host name to 127.0.1.1. Resolving the names may take
   * seconds.
   */
  static Optional<String> unreachable(Address listen, List<Address> peers) {
    Optional<Address> elsewhere = peers.stream().filter(peer -> isKnown(peer, false)).findFirst();
    if (elsewhere.isEmpty() || !isKnown(listen, true)) {
      return Optional.empty();
    }
    return Optional.of(
        ("node %s listens on a loopback address, which %s cannot reach: set --bind"
                + " (in Java, bind) to this machine's network address, or to 0.0.0.0 with a credential,"
                + " or correct its host name in /etc/hosts")
            .formatted(listen, elsewhere.get()));
  }

  /**
   * Returns whether the host resolves, and all its addresses are loopback (or none is, if false).
   */
  private static boolean isKnown(Address host, boolean loopback) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host.host()))
          .allMatch(address -> address.isLoopbackAddress() == loopback);
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /**
   * Checks that the Raft port is free. The engine binds it only after the cluster is formed, and
   * the start should fail before that.
   *
   * @throws RejectedException if the address is in use or does not belong to this machine
   */
  static void requireFree(Address raft) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(raft.host(), raft.port()));
    } catch (IOException e) {
      StartRefusals.requireLocal(raft, "Raft");
      throw StartRefusals.refusal(
          "cannot listen on " + raft + " for Raft: " + e.getMessage(),
          raft.toString(),
          "stop the process that uses this port, or specify another port (NodeConfig.raftPort)");
    }
  }

  private void requirePrivate(Address listen, InetAddress address) {
    if (!isPrivate(address)) {
      throw refusal(
          listen,
          "is not a private address, and the cluster has no transport security",
          "NodeConfig.credential alone, a loopback address, or NodeConfig.insecureNetwork with an address in "
              + PRIVATE);
    }
    if (!insecureNetwork) {
      throw refusal(
          listen,
          "is not a loopback address, and the cluster has no transport security",
          "NodeConfig.credential, a loopback address, or NodeConfig.insecureNetwork on a network where every"
              + " host is trusted");
    }
  }

  private static InetAddress[] resolve(Address listen) {
    try {
      return InetAddress.getAllByName(listen.host());
    } catch (UnknownHostException _) {
      throw refusal(listen, "cannot be resolved", "an address of this machine");
    }
  }

  static boolean isPrivate(InetAddress address) {
    boolean uniqueLocal =
        address instanceof Inet6Address && (address.getAddress()[0] & 0xfe) == 0xfc;
    boolean siteLocal = !(address instanceof Inet6Address) && address.isSiteLocalAddress();
    return uniqueLocal || siteLocal || address.isLinkLocalAddress();
  }

  private static RuntimeException refusal(Address listen, String why, String allowed) {
    String message = "listen address " + listen + " " + why + ": use " + allowed;
    return new RejectedException(
        new Failure(FailureCode.REJECTED, message, listen.toString(), allowed));
  }
}
