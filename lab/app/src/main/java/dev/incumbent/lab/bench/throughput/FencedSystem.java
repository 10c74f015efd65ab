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
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurDeployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
import dev.incumbent.lab.bench.deployment.ServerStart;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.faults.machine.Postgres;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Ours, with a PostgreSQL server beside it whose fence each leader has claimed, too. */
final class FencedSystem implements ComparedSystem {
  private static final String LOOPBACK = "127.0.0.1";

  private final OurSystem ours = new OurSystem();
  private final List<Candidates> electorates = new ArrayList<>();

  @Override
  public String name() {
    return ours.name();
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = ours.settings();
    settings.put("fence", "a database's, and the coordinator's own storage");
    settings.put(
        "session", "time to live " + BenchCandidate.COUNTERS_TTL.toMillis() + " ms, AFTER_LEASE");
    settings.put("database", "PostgreSQL with its defaults: a commit is synced to its disk");
    settings.put("transaction", "UPDATE of one row by its key, COMMIT; one connection, kept");
    settings.put("without", plain() + " a transaction without the fence, warm-up included");
    return settings;
  }

  /** What the leaders said of the transactions without the fence. */
  private Figure plain() {
    Figure plain = Figure.in("us");
    for (Candidates candidates : electorates) {
      candidates.all().stream()
          .flatMap(candidate -> candidate.lines().stream())
          .filter(CandidateProcess.word("did"))
          .forEach(did -> plain.add(FenceCostBenchmark.plainNanos(did) / 1e3));
    }
    return plain;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    Deployment deployment =
        OurDeployment.open(
            directory,
            OurSystem.serverVm(OurSystem.SERVER_VM),
            OurSystem.CANDIDATE_VM,
            Revocation.AFTER_LEASE,
            (children, coordinator) -> startDatabase(directory, children, coordinator));
    electorates.add(deployment.electorate());
    return deployment;
  }

  /** Returns what a candidate must know of it. */
  private static List<String> startDatabase(
      Path directory, ChildProcesses children, Coordinator coordinator)
      throws InterruptedException {
    int port = Ports.free(1).get(0);
    List<String> command = new ArrayList<>(Postgres.make(directory.resolve("postgres")));
    command.addAll(Postgres.listeningOn(LOOPBACK, port));
    ChildProcess server = children.start(command, "database", line -> {});
    String url = Postgres.url(LOOPBACK, port);
    FencedCounter counter = new FencedCounter(url, Postgres.USER);
    ServerStart.await(children, server, counter::answers);
    ServerStart.await(children, server, () -> FencedCounter.knows(coordinator));
    counter.create(coordinator, BenchCandidate.ELECTION);
    return List.of(url, Postgres.USER);
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return ours.servers(children, directory);
  }
}
