package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandProcesses.Running;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What {@code run} says while servers are stopped and started: schedulers mail each line. */
@Tag("cli")
@Timeout(400)
@ExtendWith(ClassArchive.class)
class OutageMessagesTest {
  private static final String SERVES_NOT = "incumbent: no coordinator is available: ";
  private static final String SERVES = "incumbent: the coordinator is available again";

  @TempDir Path directory;
  private ChildProcesses nodes;
  private LocalCluster cluster;
  private CommandProcesses commands;

  @BeforeEach
  void startThree() throws Exception {
    nodes = new ChildProcesses(directory);
    List<Integer> ports = Ports.free(6);
    cluster =
        new LocalCluster(
            nodes, CommandProcesses.SMALL, ports.subList(0, 3), ports.subList(3, 6), directory);
    cluster.startAll();
    commands = new CommandProcesses(directory, cluster.uri());
  }

  @AfterEach
  void stopAll() {
    commands.close();
    nodes.close();
  }

  @Test
  void logsOneLineForAnOutageAndNoneForOneServersRestart() throws Exception {
    Running leads = run("anna", "60s");
    awaitSaid(leads, "incumbent: 'anna' leads");
    // Its session is in jeopardy, and ends: that costs who only waits nothing.
    Running waits = run("ben", "5s");
    awaitSaid(waits, "incumbent: waiting for 'orders': 'anna' leads");

    for (int node = 0; node < cluster.size(); node++) {
      stop(node);
      cluster.startAndAwait(node);
    }
    for (int node = 0; node < cluster.size(); node++) {
      stop(node);
    }
    awaitSaid(leads, SERVES_NOT);
    awaitSaid(waits, SERVES_NOT);
    cluster.startAll();
    awaitSaid(leads, SERVES);
    awaitSaid(waits, SERVES);

    for (Running each : List.of(leads, waits)) {
      List<String> lines = commands.said(each).lines().toList();
      assertThat(lines).hasSize(3);
      assertThat(lines.get(1)).startsWith(SERVES_NOT).contains(cluster.addresses());
      assertThat(lines.get(2)).isEqualTo(SERVES);
    }
  }

  private Running run(String name, String ttl) {
    return commands.start(
        List.of(), "run", "orders", "--ttl=" + ttl, "--as=" + name, "--", "sleep", "600");
  }

  private void stop(int node) throws Exception {
    cluster.process(node).signal("TERM");
    assertThat(cluster.process(node).awaitEnd(CommandProcesses.PATIENCE)).isTrue();
  }

  private void awaitSaid(Running running, String words) {
    long startNanos = System.nanoTime();
    while (!said(running).contains(words)) {
      assertThat(System.nanoTime() - startNanos)
          .as("says '%s'; said: %s", words, said(running))
          .isLessThan(CommandProcesses.PATIENCE.toNanos());
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  private String said(Running running) {
    try {
      return commands.said(running);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
