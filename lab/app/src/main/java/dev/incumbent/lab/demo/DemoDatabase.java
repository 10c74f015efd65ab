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
 * The H2 server that keeps the demo's ledger; what it has committed outlives its process.
 *
 * <p>Threads: for use by one.
 */
final class DemoDatabase {
  /**
   * Where H2 listens; without it, it asks for the machine's own name, which may resolve to nothing.
   */
  static final String BIND_ADDRESS = "h2.bindAddress";

  static final String LOOPBACK = "127.0.0.1";

  private static final Duration STOPPING = Duration.ofMinutes(3);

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

  /** Returns once it listens. */
  void start(PromiseWatch promises) throws InterruptedException, PhaseFailedException {
    CompletableFuture<String> listening = new CompletableFuture<>();
    List<String> call =
        List.of(
            "org.h2.tools.Server",
            "-tcp",
            "-tcpPort",
            Integer.toString(port),
            "-baseDir",
            directory.toString(),
            "-ifNotExists");
    ChildProcess started = children.java("database", vmOptions, call, listening::complete);
    server = Optional.of(started);
    boolean serves =
        promises.await(
            "the database",
            "L-2",
            () ->
                listening.isDone()
                    ? Optional.of(true)
                    : started.isAlive() ? Optional.empty() : Optional.of(false));
    if (!serves) {
      throw new IllegalStateException(
          "the database did not start: " + children.lastWords("database"));
    }
  }

  /** Stops it in good order. */
  void stop() throws InterruptedException {
    ChildProcess running = server.orElseThrow();
    running.signal("TERM");
    if (!running.awaitEnd(STOPPING)) {
      throw new IllegalStateException("the database did not stop");
    }
  }

  boolean isAlive() {
    return server.filter(ChildProcess::isAlive).isPresent();
  }

  LedgerTable ledger() {
    return ledger(url());
  }

  /** As an application would: connections are made once, not in the middle of a failover. */
  static LedgerTable ledger(String url) {
    return new LedgerTable(JdbcConnectionPool.create(url, "sa", ""), "demo");
  }

  String url() {
    return "jdbc:h2:tcp://127.0.0.1:" + port + "/./demo;WRITE_DELAY=0;LOCK_TIMEOUT=100";
  }
}
