package dev.incumbent.lab.demo;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** {@code job}: kills a job's runner inside its transaction, and counts the invoices (J-1). */
final class JobPhase implements Phase {
  /** A repeated phase uses another job, because the interrupted one may have a run left. */
  private int repeats;

  private record JobProcess(ChildProcess child, Set<String> lines) {}

  @Override
  public String name() {
    return "job";
  }

  @Override
  public String summary() {
    return "kill -9 the replica that runs a job, halfway through its transaction";
  }

  @Override
  public SortedMap<String, Figure> run(DemoCluster cluster, Narrator narrator)
      throws PhaseFailedException, InterruptedException, SQLException {
    String job = "invoices-" + repeats++;
    List<JobProcess> replicas = new ArrayList<>();
    try (Connection database = DriverManager.getConnection(cluster.database().url(), "sa", "");
        Statement statement = database.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS invoice (job VARCHAR, attempt INT)");
      for (String name : List.of("replica-1", "replica-2")) {
        Set<String> lines = ConcurrentHashMap.newKeySet();
        JobProcess replica = new JobProcess(cluster.startJobReplica(name, job, lines::add), lines);
        replicas.add(replica);
        await(cluster, name + " to start", List.of(replica), DemoJobReplica.READY);
      }
      replicas.getFirst().child().say("run");
      JobProcess runner = await(cluster, "the run to start", replicas, DemoJobReplica.INSERTED);
      long killedNanos = runner.child().crash();
      replicas.remove(runner);
      narrator.print("killed " + runner.child().name() + " after it had inserted the invoice");

      replicas.getFirst().child().say("go");
      JobProcess other = await(cluster, "the run to succeed", replicas, DemoJobReplica.SUCCEEDED);
      Figure completed = Figure.millis(System.nanoTime() - killedNanos);
      narrator.print(
          "%s repeated the run: there is one invoice, from attempt %d"
              .formatted(other.child().name(), attemptOfOnlyInvoice(database, job)));
      return new TreeMap<>(Map.of("crashToCompleted", completed));
    } finally {
      replicas.forEach(it -> it.child().crash());
    }
  }

  /** Returns the first of the replicas that prints the line. */
  private static JobProcess await(
      DemoCluster cluster, String what, List<JobProcess> replicas, String line)
      throws PhaseFailedException, InterruptedException {
    return cluster
        .liveness()
        .await(
            what, "J-4", () -> replicas.stream().filter(it -> it.lines().contains(line)).findAny());
  }

  private static int attemptOfOnlyInvoice(Connection database, String job)
      throws SQLException, PhaseFailedException {
    try (PreparedStatement query =
        database.prepareStatement("SELECT COUNT(*), MAX(attempt) FROM invoice WHERE job = ?")) {
      query.setString(1, job);
      try (ResultSet row = query.executeQuery()) {
        row.next();
        if (row.getInt(1) != 1) {
          throw new PhaseFailedException("J-1", "one run left " + row.getInt(1) + " invoices");
        }
        return row.getInt(2);
      }
    }
  }
}
