package dev.incumbent.lab.bench.throughput;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import dev.incumbent.lab.bench.candidate.FencedCounter;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentDeployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.ServerStart;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.faults.machine.Postgres;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Incumbent with a PostgreSQL server, whose fence each leader also claims. */
final class FencedSystem implements ComparedSystem {
  private static final String LOOPBACK = "127.0.0.1";

  private final IncumbentSystem incumbent = new IncumbentSystem();
  private final List<Candidates> candidatesByRound = new ArrayList<>();

  @Override
  public String name() {
    return incumbent.name();
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = incumbent.settings();
    settings.put("fence", "a database's, and the coordinator's own storage");
    settings.put(
        "session", "time to live " + BenchCandidate.COUNTER_TTL.toMillis() + " ms, AFTER_LEASE");
    settings.put("database", "PostgreSQL with its defaults: a commit is synced to its disk");
    settings.put("transaction", "UPDATE of one row by its key, COMMIT; one connection, kept");
    settings.put("without", unfencedTimes() + " a transaction without the fence, warm-up included");
    return settings;
  }

  /** The first number of a {@code did} line: the time of an unfenced transaction. */
  static long plainNanos(CandidateProcess.Line result) {
    return result.token();
  }

  /** The times of the unfenced transactions that the leaders reported. */
  private Figure unfencedTimes() {
    Figure plain = Figure.in("us");
    for (Candidates candidates : candidatesByRound) {
      candidates.all().stream()
          .flatMap(candidate -> candidate.lines().stream())
          .filter(CandidateProcess.event("did"))
          .forEach(result -> plain.add(plainNanos(result) / 1e3));
    }
    return plain;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    Deployment deployment =
        IncumbentDeployment.open(
            directory,
            BenchProcesses.serverJvmOptions(BenchProcesses.SERVER_JVM_OPTIONS),
            BenchProcesses.CANDIDATE_JVM_OPTIONS,
            Revocation.AFTER_LEASE,
            (children, coordinator) -> startDatabase(directory, children, coordinator));
    candidatesByRound.add(deployment.candidates());
    return deployment;
  }

  /** Returns the candidates' additional arguments: the database's URL and user. */
  private static List<String> startDatabase(
      Path directory, ChildProcesses children, Coordinator coordinator)
      throws InterruptedException {
    int port = Ports.free(1).getFirst();
    List<String> command = new ArrayList<>(Postgres.make(directory.resolve("postgres")));
    command.addAll(Postgres.listeningOn(LOOPBACK, port));
    ChildProcess server = children.start(command, "database", _ -> {});
    String url = Postgres.url(LOOPBACK, port);
    FencedCounter counter = new FencedCounter(url, Postgres.USER);
    ServerStart.await(children, server, counter::acceptsConnections);
    ServerStart.await(children, server, () -> FencedCounter.hasClusterId(coordinator));
    counter.create(coordinator, BenchCandidate.ELECTION);
    return List.of(url, Postgres.USER);
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return incumbent.servers(children, directory);
  }
}
