package dev.incumbent.gameday.fault;

import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.hosts.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the local process that listens on a coordinator node's address. It is identified by its
 * socket, not by its name.
 */
public final class NodeProcess {
  private static final Path PROC = Path.of("/proc");
  private static final int LOCAL_ADDRESS = 1;
  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final String LISTENING = "0A";

  private NodeProcess() {}

  /** The processes to search, and the directory of their socket tables. */
  private record Scope(List<ProcessEntry> processes, Path tables) {}

  /** Returns the process, or refuses the game day unless exactly one is found. */
  public static ProcessEntry require(String address) {
    int colon = address.lastIndexOf(':');
    Scope scope = scope(address, address.substring(0, Math.max(0, colon)));
    Set<String> sockets = sockets(scope.tables(), Integer.parseInt(address.substring(colon + 1)));
    List<ProcessEntry> found =
        scope.processes().stream()
            .filter(entry -> entry.openFiles().stream().anyMatch(sockets::contains))
            .toList();
    if (found.size() != 1) {
      throw new GameDayRefusedException(
          "cannot identify the node's process: "
              + found.size()
              + " processes visible to this user listen on "
              + address
              + "; expected exactly 1");
    }
    return found.getFirst();
  }

  private static Scope scope(String address, String host) {
    try {
      InetAddress ip = InetAddress.getByName(host);
      if (ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null) {
        return new Scope(ProcessEntry.all(), PROC.resolve("net"));
      }
      return inNamespace(ip)
          .orElseThrow(() ->
              new GameDayRefusedException(
                  "cannot identify the process of node "
                      + address
                      + ": it runs on another machine, or in a network namespace that "
                      + "only root can inspect"));
    } catch (IOException _) {
      throw new GameDayRefusedException(
          "cannot identify the process of node " + address + ": its host name cannot be resolved");
    }
  }

  /** Searches the only local namespace with the address, as created by {@code dev --hosts}. */
  private static Optional<Scope> inNamespace(InetAddress ip) {
    List<String> namespaces = NodeNetwork.namespacesOf(ip);
    if (namespaces.size() != 1) {
      return Optional.empty();
    }
    List<ProcessEntry> processes =
        Shell.ask(List.of("ip", "netns", "pids", namespaces.getFirst()))
            .text()
            .lines()
            .flatMap(pid -> ProcessEntry.find(Long.parseLong(pid.strip())).stream())
            .toList();
    return processes.stream()
        .findFirst()
        .map(any -> new Scope(processes, PROC.resolve(any.pid() + "/net")));
  }

  /** Returns the file descriptor link targets of the sockets that listen on the port. */
  private static Set<String> sockets(Path tables, int port) {
    TreeSet<String> sockets = new TreeSet<>();
    for (String table : List.of("tcp", "tcp6")) {
      for (String line : lines(tables.resolve(table))) {
        String[] fields = line.trim().split("\\s+", -1);
        if (fields.length > INODE
            && fields[STATE].equals(LISTENING)
            && fields[LOCAL_ADDRESS].endsWith(String.format(Locale.ROOT, ":%04X", port))) {
          sockets.add("socket:[" + fields[INODE] + "]");
        }
      }
    }
    return sockets;
  }

  private static List<String> lines(Path table) {
    try {
      return Files.exists(table) ? Files.readAllLines(table) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
