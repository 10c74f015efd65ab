package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Packet filters and bandwidth limits on one host of a lab. */
public final class HostTraffic {
  private static final Pattern PACKETS = Pattern.compile("^\\s*(\\d+)\\s");
  private static final Pattern QDISC_COUNTERS =
      Pattern.compile("dropped (\\d+), overlimits (\\d+)");

  private HostTraffic() {}

  /** Drops all packets from the sender. */
  public static void dropFrom(Host host, Host sender) {
    filter(host, "-s", sender.address(), "-j", "DROP");
  }

  /** Drops all packets that other hosts send to a TCP port. */
  public static void dropToPort(Host host, int port) {
    filter(
        host, "-i", Host.INTERFACE, "-p", "tcp", "--dport", Integer.toString(port), "-j", "DROP");
  }

  /** Drops the given fraction of incoming packets at random. */
  public static void dropRandomly(Host host, double lossRate) {
    filter(
        host,
        "-m",
        "statistic",
        "--mode",
        "random",
        "--probability",
        Double.toString(lossRate),
        "-j",
        "DROP");
  }

  /** Answers the sender's TCP packets with resets. */
  public static void resetFrom(Host host, Host sender) {
    filter(host, "-s", sender.address(), "-p", "tcp", "-j", "REJECT", "--reject-with", "tcp-reset");
  }

  /** Adds or removes a rule that drops all packets from the sender, ahead of all other rules. */
  public static void cut(Host host, Host sender, boolean cut) {
    Shell.run(
        host.inside(
            List.of(
                "iptables",
                "-w",
                cut ? "-I" : "-D",
                "INPUT",
                "-s",
                sender.address(),
                "-j",
                "DROP")));
  }

  /**
   * Drops a fraction of the sender's packets at random, and sends the rest to a netfilter queue.
   */
  static void queue(Host host, Host sender, double loss, String queueNumber) {
    String from = sender.address();
    filter(
        host,
        ("-s " + from + " -m statistic --mode random --probability " + loss + " -j DROP")
            .split(" ", -1));
    filter(host, "-s", from, "-j", "NFQUEUE", "--queue-num", queueNumber);
  }

  /** Sends all incoming packets to a netfilter queue. */
  static void queue(Host host, String queueNumber) {
    filter(host, "-j", "NFQUEUE", "--queue-num", queueNumber);
  }

  private static void filter(Host host, String... rule) {
    List<String> command = new ArrayList<>(List.of("iptables", "-w", "-A", "INPUT"));
    command.addAll(List.of(rule));
    Shell.run(host.inside(command));
  }

  /** Removes every filter rule, and returns how many packets they matched. */
  public static long clearFilters(Host host) {
    String rules =
        Shell.run(host.inside(List.of("iptables", "-w", "-L", "INPUT", "-v", "-x", "-n")));
    Shell.run(host.inside(List.of("iptables", "-w", "-F", "INPUT")));
    return rules.lines().skip(2).mapToLong(HostTraffic::packets).sum();
  }

  private static long packets(String line) {
    Matcher matcher = PACKETS.matcher(line);
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  /** Limits the host's outgoing bandwidth, in kilobits per second. */
  public static void limitBandwidth(Host host, int kilobits) {
    Shell.run(
        host.inside(
            List.of(
                "tc",
                "qdisc",
                "add",
                "dev",
                Host.INTERFACE,
                "root",
                "tbf",
                "rate",
                kilobits + "kbit",
                "burst",
                "2kb",
                "latency",
                "400ms")));
  }

  /** Removes the bandwidth limit, and returns how often it delayed or dropped a packet. */
  public static long removeBandwidthLimit(Host host) {
    String statistics =
        Shell.run(host.inside(List.of("tc", "-s", "qdisc", "show", "dev", Host.INTERFACE)));
    Shell.run(host.inside(List.of("tc", "qdisc", "del", "dev", Host.INTERFACE, "root")));
    Matcher matcher = QDISC_COUNTERS.matcher(statistics);
    return matcher.find() ? Long.parseLong(matcher.group(1)) + Long.parseLong(matcher.group(2)) : 0;
  }
}
