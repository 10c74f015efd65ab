package dev.incumbent.lab.demo;

import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.spi.ClientConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.h2.tools.Server;
import picocli.CommandLine.Command;

/**
 * Runs a node, a database, and a candidate that leads and writes to both stores, all in one
 * process. The launcher runs it after a build, so that the JVM can archive the loaded classes.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Loads the classes that a node and a candidate need.")
public final class RehearseCommand implements Runnable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public void run() {
    List<Integer> ports = Ports.free(3);
    try (TemporaryDirectory directory = new TemporaryDirectory("incumbent-rehearsal-")) {
      rehearse(directory.path(), ports);
    } catch (SQLException e) {
      throw new IllegalStateException("the database operation failed", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void rehearse(Path directory, List<Integer> ports)
      throws SQLException, InterruptedException {
    NodeConfig config =
        NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
            .raftPort(ports.get(1))
            .bootstrap(true)
            .build();
    System.setProperty(DemoDatabase.BIND_ADDRESS, DemoDatabase.LOOPBACK);
    Server database =
        Server.createTcpServer(
            "-tcpPort", ports.get(2).toString(), "-baseDir", directory.toString(), "-ifNotExists");
    database.start();
    try (Node node = Node.start(config);
        HistoryFile history = new HistoryFile(directory.resolve("history"))) {
      if (node.awaitReady(TIMEOUT)) {
        LedgerTable ledger =
            DemoDatabase.ledger("jdbc:h2:tcp://127.0.0.1:" + ports.get(2) + "/./rehearsal");
        ledger.create(new TokenSpace(node.cluster().orElseThrow(), DemoCluster.ELECTION));
        lead(node, ledger, history);
      }
    } finally {
      database.stop();
    }
  }

  private static void lead(Node node, LedgerTable ledger, HistoryFile history)
      throws InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    CandidateReports reports =
        new CandidateReports(history, new PrintStream(output, true, StandardCharsets.UTF_8));
    try (Coordinator coordinator = node.connect(ClientConfig.of("rehearsal"))) {
      DemoCandidate candidate =
          new DemoCandidate(
              "rehearsal", DemoCluster.ELECTION, coordinator.store(), ledger, reports);
      candidate.execute("report");
      var _ = coordinator.campaign(candidate.campaign(new CandidateName("rehearsal")), candidate);
      long startNanos = System.nanoTime();
      while (!output.toString(StandardCharsets.UTF_8).contains("acknowledged")
          && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
        Thread.sleep(10);
      }
      coordinator.nodes();
    }
  }
}
