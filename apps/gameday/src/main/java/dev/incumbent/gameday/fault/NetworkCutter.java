package dev.incumbent.gameday.fault;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Partitions a node from the others in both directions, and ensures that the partition is removed.
 * A small shell creates the rules in a dedicated iptables chain, and deletes them when this process
 * asks it to or exits for any reason.
 *
 * <p>If the shell is killed too, the rules remain; the chain's name identifies them. Thread-safe.
 */
public final class NetworkCutter implements AutoCloseable {
  private static final String DONE = "cut";
  private static final String SCRIPT =
      """
      chain=$1 others=$2
      shift 2
      trap '' INT TERM HUP PIPE
      begin() {
        "$@" -w -N "$chain" || return 1
        for other in $others; do
          "$@" -w -A "$chain" -s "$other" -j DROP && "$@" -w -A "$chain" -d "$other" -j DROP || return 1
        done
        "$@" -w -I INPUT -j "$chain" && "$@" -w -I OUTPUT -j "$chain"
      }
      if begin "$@"; then
        echo cut
        while read -r unused; do :; done
        "$@" -w -L "$chain" -v -x -n
      fi
      "$@" -w -D INPUT -j "$chain"
      "$@" -w -D OUTPUT -j "$chain"
      "$@" -w -F "$chain"
      "$@" -w -X "$chain"
      """;

  private final String chain;
  private @Nullable Process shell;
  private @Nullable BufferedReader output;

  /** Creates a cutter, without changing any rules yet. */
  public NetworkCutter(String chain) {
    this.chain = chain;
  }

  /** Drops all packets between the node's network stack and the given addresses. */
  public synchronized void cut(NodeNetwork node, List<InetAddress> others) {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh", chain));
    command.add(others.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(" ")));
    command.addAll(node.iptables());
    try {
      Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
      shell = started;
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8));
      output = lines;
      String first = lines.readLine();
      if (!DONE.equals(first)) {
        throw new IllegalStateException(
            "cannot create the partition on " + node.description() + ": " + first);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start /bin/sh to filter packets", e);
    }
  }

  /**
   * Removes the partition.
   *
   * @return how many packets were dropped; empty if there was no partition
   * @throws IllegalStateException if rules may remain
   */
  public synchronized OptionalLong heal() {
    Process process = shell;
    BufferedReader lines = output;
    if (process == null || lines == null) {
      return OptionalLong.empty();
    }
    shell = null;
    try {
      process.getOutputStream().close();
      long dropped = lines.lines().mapToLong(NetworkCutter::dropped).sum();
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(
            "packet filter rules may be left over; check with: iptables -S " + chain);
      }
      return OptionalLong.of(dropped);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the packet count of a DROP rule in an iptables listing; 0 for any other line. */
  static long dropped(String line) {
    String[] fields = line.strip().split("\\s+", -1);
    return fields.length > 3 && fields[2].equals("DROP") ? Long.parseLong(fields[0]) : 0;
  }

  /** Removes the partition if it still exists. Idempotent. */
  @Override
  public void close() {
    var unused = heal();
  }
}
