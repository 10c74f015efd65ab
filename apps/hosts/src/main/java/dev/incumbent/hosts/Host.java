package dev.incumbent.hosts;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One host of a lab. Not thread-safe. */
public final class Host {
  /** The name of the host's only network interface. */
  public static final String INTERFACE = "eth0";

  private final String name;
  private final String namespace;
  private final String address;
  private final LabRegistry registry;

  Host(String name, String namespace, String address, LabRegistry registry) {
    this.name = name;
    this.namespace = namespace;
    this.address = address;
    this.registry = registry;
  }

  public String name() {
    return name;
  }

  public String address() {
    return address;
  }

  public LabRegistry registry() {
    return registry;
  }

  /**
   * Starts a process on this host. It is killed when the lab closes.
   *
   * @see ChildProcess#start
   */
  public ChildProcess start(
      List<String> command, Map<String, String> environment, Path errors, Consumer<String> lines) {
    ChildProcess started =
        ChildProcess.start(name, inside(command), environment, errors, registry.watchdog(), lines);
    registry.process(started.pid());
    return started;
  }

  /** Wraps a command so that it runs on this host, under the process id that it starts with. */
  public List<String> inside(List<String> command) {
    List<String> wrapped = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
    wrapped.addAll(command);
    return wrapped;
  }

  void ip(String... arguments) {
    List<String> command = new ArrayList<>(List.of("ip", "-n", namespace));
    command.addAll(List.of(arguments));
    Shell.run(command);
  }

  @Override
  public String toString() {
    return name;
  }
}
