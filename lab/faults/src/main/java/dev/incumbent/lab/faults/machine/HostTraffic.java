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
  private static final Pattern HELD_BACK = Pattern.compile("dropped (\\d+), overlimits (\\d+)");

  private HostTraffic() {}

  /** Hears nothing of what that one sends. */
  public static void deafTo(Host host, Host sender) {
    filter(host, "-s", sender.address(), "-j", "DROP");
  }

  /** Loses so much of what it is sent. */
  public static void lossy(Host host, double share) {
    filter(
        host,
        "-m",
        "statistic",
        "--mode",
        "random",
        "--probability",
        Double.toString(share),
        "-j",
        "DROP");
  }

  /** Answers whatever that one sends with a reset. */
  public static void resets(Host host, Host sender) {
    filter(host, "-s", sender.address(), "-p", "tcp", "-j", "REJECT", "--reject-with", "tcp-reset");
  }

  /** Drops everything that the sender sends, whatever other rules there are, or stops that. */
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

  /** Drops that share of the sender's packets at random, and queues the others. */
  static void queue(Host host, Host sender, double loss, String number) {
    String from = sender.address();
    filter(
        host,
        ("-s " + from + " -m statistic --mode random --probability " + loss + " -j DROP")
            .split(" ", -1));
    filter(host, "-s", from, "-j", "NFQUEUE", "--queue-num", number);
  }

  /** Hands over what it is sent to the program that reads that queue. */
  static void queue(Host host, String number) {
    filter(host, "-j", "NFQUEUE", "--queue-num", number);
  }

  private static void filter(Host host, String... rule) {
    List<String> command = new ArrayList<>(List.of("iptables", "-w", "-A", "INPUT"));
    command.addAll(List.of(rule));
    Shell.run(host.inside(command));
  }

  /** Takes every rule away; returns how many packets they met. */
  public static long unfilter(Host host) {
    String rules =
        Shell.run(host.inside(List.of("iptables", "-w", "-L", "INPUT", "-v", "-x", "-n")));
    Shell.run(host.inside(List.of("iptables", "-w", "-F", "INPUT")));
    return rules.lines().skip(2).mapToLong(HostTraffic::packets).sum();
  }

  private static long packets(String line) {
    Matcher matcher = PACKETS.matcher(line);
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  /** Sends no more than so much. */
  public static void squeeze(Host host, int kilobits) {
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

  /** Takes the limit away; returns how often it held a packet back or dropped one. */
  public static long unsqueeze(Host host) {
    String shown =
        Shell.run(host.inside(List.of("tc", "-s", "qdisc", "show", "dev", Host.INTERFACE)));
    Shell.run(host.inside(List.of("tc", "qdisc", "del", "dev", Host.INTERFACE, "root")));
    Matcher matcher = HELD_BACK.matcher(shown);
    return matcher.find() ? Long.parseLong(matcher.group(1)) + Long.parseLong(matcher.group(2)) : 0;
  }
}
