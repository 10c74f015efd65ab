package dev.incumbent.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of hosts, each a network namespace, connected by a bridge in another namespace. The
 * machine's own interfaces are not touched, and the names include the run's id, so two runs never
 * collide. Only a {@linkplain #openReachable reachable} lab adds an interface to the machine, which
 * is removed with the lab.
 *
 * <p>Not thread-safe.
 */
public final class Lab implements AutoCloseable {
  private static final String SUBNET_PREFIX = "10.77.";

  /** The subnet of all labs that the machine cannot reach. Each has its own bridge. */
  private static final int ISOLATED_SUBNET = 0;

  /** Reachable labs use the subnets from 1 to this, as the third octet of their addresses. */
  private static final int REACHABLE_SUBNETS = 254;

  private static final int MACHINE_OCTET = 254;
  private static final List<String> TOOLS =
      List.of("ip", "iptables", "tc", "setsid", "taskset", "mount");

  private final String run;
  private final LabRegistry registry;
  private final String network;
  private final List<Host> hosts = new ArrayList<>();

  private Lab(String run, LabRegistry registry, int network) {
    this.run = run;
    this.registry = registry;
    this.network = SUBNET_PREFIX + network + ".";
  }

  /**
   * Creates the bridge.
   *
   * @throws LabUnavailableException if this machine does not support labs
   */
  public static Lab open() throws LabUnavailableException {
    requirePossible();
    return open(ISOLATED_SUBNET);
  }

  /**
   * Like {@link #open}, but this machine's processes can reach the hosts, on a subnet that has no
   * other route here.
   *
   * @throws LabUnavailableException if this machine does not support labs
   */
  public static Lab openReachable() throws LabUnavailableException {
    requirePossible();
    Lab lab = open(freeNetwork());
    lab.connectMachine();
    return lab;
  }

  /** Returns the first unused subnet, searching from an offset derived from the process id. */
  private static int freeNetwork() throws LabUnavailableException {
    String routes = Shell.run("ip", "-4", "route", "show", "table", "all");
    long first = ProcessHandle.current().pid();
    for (int i = 0; i < REACHABLE_SUBNETS; i++) {
      int network = 1 + (int) ((first + i) % REACHABLE_SUBNETS);
      if (!routes.contains(SUBNET_PREFIX + network + ".")) {
        return network;
      }
    }
    throw new LabUnavailableException(
        "every subnet of " + SUBNET_PREFIX + "0.0/16 is in use on this machine");
  }

  private static Lab open(int network) {
    String run =
        Long.toString(ProcessHandle.current().pid(), 36)
            + Long.toString(System.nanoTime() & 0xfff, 36);
    Lab lab = new Lab(run, LabRegistry.open(run), network);
    lab.registry.host(lab.name("switch"));
    Shell.run("ip", "netns", "add", lab.name("switch"));
    lab.inSwitch("link", "add", "br0", "type", "bridge");
    lab.inSwitch("link", "set", "br0", "up");
    return lab;
  }

  /**
   * Checks that this machine supports labs.
   *
   * @throws LabUnavailableException if it does not; the message states what is missing
   */
  public static void requirePossible() throws LabUnavailableException {
    if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux")) {
      throw new LabUnavailableException(
          "Linux is required, and this is " + System.getProperty("os.name"));
    }
    for (String tool : TOOLS) {
      if (!Shell.ask(List.of("sh", "-c", "command -v " + tool)).ok()) {
        throw new LabUnavailableException(
            tool + " is missing; on Debian: apt-get install iproute2 iptables util-linux");
      }
    }
    String probe = "inc-probe-" + ProcessHandle.current().pid();
    Shell.Output created = Shell.ask(List.of("ip", "netns", "add", probe));
    if (!created.ok()) {
      throw new LabUnavailableException(
          "root and permission to create namespaces are required: " + created.text());
    }
    try {
      requireNetworking(probe);
    } finally {
      var _ = Shell.ask(List.of("ip", "netns", "del", probe));
    }
  }

  private static void requireNetworking(String probe) throws LabUnavailableException {
    List<List<String>> commands =
        List.of(
            List.of("ip", "-n", probe, "link", "add", "br0", "type", "bridge"),
            List.of("ip", "-n", probe, "link", "add", "va", "type", "veth", "peer", "name", "vb"),
            List.of("ip", "netns", "exec", probe, "iptables", "-A", "INPUT", "-j", "DROP"));
    for (List<String> command : commands) {
      Shell.Output output = Shell.ask(command);
      if (!output.ok()) {
        throw new LabUnavailableException(String.join(" ", command) + ": " + output.text());
      }
    }
  }

  /** Adds a host and connects it to the bridge. */
  public Host host(String name) {
    int number = hosts.size() + 1;
    String namespace = name(name);
    String port = "v" + number;
    registry.host(namespace);
    Shell.run("ip", "netns", "add", namespace);
    connect(namespace, port);
    Host host = new Host(name, namespace, network + number, registry);
    host.ip("addr", "add", host.address() + "/24", "dev", Host.INTERFACE);
    host.ip("link", "set", Host.INTERFACE, "up");
    host.ip("link", "set", "lo", "up");
    hosts.add(host);
    return host;
  }

  private void connect(String namespace, String port) {
    attachVeth(port, List.of("name", Host.INTERFACE, "netns", namespace));
  }

  /** The interface disappears with the bridge's namespace, whichever process removes that. */
  private void connectMachine() {
    String device = "inc" + run;
    attachVeth("machine", List.of("name", device));
    Shell.run("ip", "addr", "add", network + MACHINE_OCTET + "/24", "dev", device);
    Shell.run("ip", "link", "set", device, "up");
  }

  /** Creates a veth pair and attaches one end to the bridge. */
  private void attachVeth(String port, List<String> peer) {
    List<String> command =
        new ArrayList<>(List.of("ip", "link", "add", port, "netns", name("switch")));
    command.addAll(List.of("type", "veth", "peer"));
    command.addAll(peer);
    Shell.run(command);
    inSwitch("link", "set", port, "master", "br0");
    inSwitch("link", "set", port, "up");
  }

  public LabRegistry registry() {
    return registry;
  }

  private String name(String host) {
    return "inc-" + run + "-" + host;
  }

  private void inSwitch(String... arguments) {
    List<String> command = new ArrayList<>(List.of("ip", "-n", name("switch")));
    command.addAll(List.of(arguments));
    Shell.run(command);
  }

  /**
   * Kills every process and removes every host and mount. Idempotent.
   *
   * @throws IllegalStateException if a namespace or mount remains
   */
  @Override
  public void close() {
    registry.close();
    String leaked =
        Stream.concat(
                Shell.run("ip", "netns", "list").lines().filter(l -> l.startsWith(name(""))),
                Shell.run("cat", "/proc/mounts")
                    .lines()
                    .filter(l -> l.contains(registry.folder().toString())))
            .collect(Collectors.joining(", "));
    if (!leaked.isEmpty()) {
      throw new IllegalStateException("the run left behind: " + leaked);
    }
  }
}
