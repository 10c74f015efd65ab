package dev.incumbent.lab.demo;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.harness.LedgerTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * The H2 server that stores the demo's ledger. Its commits survive a restart.
 *
 * <p>Not thread-safe.
 */
final class DemoDatabase {
  /**
   * The property for H2's listen address. Without it, H2 looks up the machine's host name, which
   * may not resolve.
   */
  static final String BIND_ADDRESS = "h2.bindAddress";

  static final String LOOPBACK = "127.0.0.1";

  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

  private final ChildProcesses children;
  private final List<String> vmOptions;
  private final Path directory;
  private final int port;
  private Optional<ChildProcess> server = Optional.empty();

  DemoDatabase(ChildProcesses children, List<String> vmOptions, Path directory, int port) {
    this.children = children;
    this.vmOptions = new ArrayList<>(vmOptions);
    this.vmOptions.add("-D" + BIND_ADDRESS + "=" + LOOPBACK);
    this.directory = directory;
    this.port = port;
  }

  /** Returns when the server is listening. */
  void start(LivenessWatch liveness) throws InterruptedException, PhaseFailedException {
    CompletableFuture<String> listening = new CompletableFuture<>();
    List<String> mainAndArgs =
        List.of(
            "org.h2.tools.Server",
            "-tcp",
            "-tcpPort",
            Integer.toString(port),
            "-baseDir",
            directory.toString(),
            "-ifNotExists");
    ChildProcess started = children.java("database", vmOptions, mainAndArgs, listening::complete);
    server = Optional.of(started);
    boolean isListening =
        liveness.await(
            "the database",
            "L-2",
            () ->
                listening.isDone()
                    ? Optional.of(true)
                    : started.isAlive() ? Optional.empty() : Optional.of(false));
    if (!isListening) {
      throw new IllegalStateException(
          "the database did not start: " + children.lastWords("database"));
    }
  }

  /** Stops the server gracefully. */
  void stop() throws InterruptedException {
    ChildProcess running = server.orElseThrow();
    running.signal("TERM");
    if (!running.awaitEnd(STOP_TIMEOUT)) {
      throw new IllegalStateException("the database did not stop");
    }
  }

  boolean isAlive() {
    return server.filter(ChildProcess::isAlive).isPresent();
  }

  LedgerTable ledger() {
    return ledger(url());
  }

  /** Uses a pool, as an application would, so that no connection is opened during a failover. */
  static LedgerTable ledger(String url) {
    return new LedgerTable(JdbcConnectionPool.create(url, "sa", ""), "demo");
  }

  String url() {
    return "jdbc:h2:tcp://127.0.0.1:" + port + "/./demo;WRITE_DELAY=0;LOCK_TIMEOUT=100";
  }
}
