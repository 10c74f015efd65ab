package dev.incumbent.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.cli.http.BrowserOptions;
import dev.incumbent.cli.http.BrowserSite;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.monitor.dashboard.Dashboard;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dev}: a local cluster of real processes. */
@Command(
    name = "dev",
    description = {
      "Starts a local cluster on 127.0.0.1, from port 7480 up, and prints its URI and the address of its dashboard.",
      "Each node is a process that stops with this command, even after kill -9. A node "
          + "that exits earlier is restarted."
    })
public final class DevCommand implements Runnable {
  private static final int FIRST_PORT = 7480;
  private static final int RAFT_OFFSET = 100;

  /** Long enough to handle Ctrl-C, which also stops the nodes, before restarting one. */
  private static final long RESTART_MILLIS = 1_000;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes: 1, 3, 5 or 7. Default: 3.")
  private int nodes = 3;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The directory for the nodes' data. Default: a temporary directory that is "
              + "deleted on exit.")
  private @Nullable Path data;

  @Option(
      names = "--port",
      paramLabel = "P",
      description = "The first node's port. Default: ${DEFAULT-VALUE}.")
  private int port = FIRST_PORT;

  @Option(
      names = "--hosts",
      description =
          "Run each node in its own network namespace, so that a game day can partition "
              + "it. Requires root and Linux."
              + " Nodes get the addresses 10.77.N.1, with --insecure-network. 'faults --clean'"
              + " removes any leftovers.")
  private boolean hosts;

  @Mixin private final BrowserOptions browser = new BrowserOptions();

  private final GlobalOptions options;
  private volatile boolean stopping;

  public DevCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    requireAllowed();
    Optional<Lab> lab = hosts ? Optional.of(openLab()) : Optional.empty();
    TemporaryDirectory temporary = new TemporaryDirectory("incumbent-dev-");
    ChildProcesses children = new ChildProcesses(logs(temporary));
    Runtime.getRuntime()
        .addShutdownHook(
            Daemon.thread(
                "incumbent-dev-stop",
                () -> {
                  stopping = true;
                  children.close();
                  lab.ifPresent(Lab::close);
                  temporary.close();
                }));
    Path directory = data == null ? temporary.path() : data;
    serve(lab.map(l -> onHosts(l, children, directory)).orElseGet(() -> here(children, directory)));
  }

  private void requireAllowed() {
    if (System.getProperty("os.name").startsWith("Windows")) {
      throw new IllegalArgumentException(
          "a cluster node cannot run on Windows. Use WSL or a Linux container, or"
              + " --coordinator jdbc:sqlite:FILE instead of a cluster");
    }
    if (nodes != 1 && nodes != 3 && nodes != 5 && nodes != 7) {
      throw CommandFailedException.badInput(
          "--nodes "
              + nodes
              + " is invalid: allowed 1, 3, 5 or 7"
              + (nodes == 2 ? "; a two-node cluster cannot survive a crash" : ""));
    }
    if (port < 1 || port + RAFT_OFFSET + nodes > 65_536) {
      throw CommandFailedException.badInput(
          "--port " + port + " is out of range: allowed 1 to " + (65_536 - RAFT_OFFSET - nodes));
    }
  }

  private static Lab openLab() {
    try {
      return Lab.openReachable();
    } catch (LabUnavailableException e) {
      throw CommandFailedException.badInput(
          "--hosts requires root and Linux network namespaces: " + e.getMessage());
    }
  }

  private LocalCluster here(ChildProcesses children, Path directory) {
    return new LocalCluster(
        children, LocalCluster.VM_OPTIONS, ports(port), ports(port + RAFT_OFFSET), directory);
  }

  private LocalCluster onHosts(Lab lab, ChildProcesses children, Path directory) {
    List<Host> own = IntStream.rangeClosed(1, nodes).mapToObj(n -> lab.host("n" + n)).toList();
    options
        .output()
        .note(
            "the nodes listen on non-loopback addresses, so they run with "
                + "--insecure-network: every process on this machine can reach them, but no "
                + "other machine can");
    return LocalCluster.onHosts(children, own, port, port + RAFT_OFFSET, directory);
  }

  private void serve(LocalCluster cluster) {
    try {
      cluster.startAll();
      Output output = options.output();
      // Any fixed port for the dashboard could be one that a second cluster needs.
      try (Coordinator coordinator =
              Coordinators.connect(cluster.uri(), ClientConfig.of("dashboard"));
          Dashboard dashboard =
              new Dashboard(coordinator, Dashboard.Settings.of(cluster.uri()), output);
          BrowserSite site =
              browser.serve(
                  BrowserOptions.ANY_PORT,
                  dashboard.pages(),
                  options.surroundings().environment())) {
        output.answer(
            () -> "export INCUMBENT_COORDINATOR=" + cluster.uri(), () -> object(cluster, site));
        output.note("dashboard at " + site.url());
        output.note("ready; press Ctrl-C to stop");
        keep(cluster);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Restarts any node that exits or is killed. */
  private void keep(LocalCluster cluster) throws InterruptedException {
    while (!stopping) {
      Thread.sleep(RESTART_MILLIS);
      for (int node = 0; node < cluster.size(); node++) {
        if (!stopping && !cluster.process(node).isAlive()) {
          options.output().note("node " + cluster.address(node) + " exited; restarting it");
          var _ = cluster.start(node);
        }
      }
    }
    new CountDownLatch(1).await();
  }

  private Path logs(TemporaryDirectory temporary) {
    try {
      return data == null ? temporary.path() : Files.createDirectories(data);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create directory " + data, e);
    }
  }

  private List<Integer> ports(int first) {
    return IntStream.range(first, first + nodes).boxed().toList();
  }

  private static JsonObject object(LocalCluster cluster, BrowserSite dashboard) {
    JsonObject object = new JsonObject();
    object.addProperty("coordinator", cluster.uri());
    object.addProperty("dashboard", dashboard.url());
    JsonArray processes = new JsonArray();
    for (int node = 0; node < cluster.size(); node++) {
      JsonObject process = new JsonObject();
      process.addProperty("address", cluster.address(node));
      process.addProperty("pid", cluster.process(node).pid());
      processes.add(process);
    }
    object.add("nodes", processes);
    return object;
  }
}
