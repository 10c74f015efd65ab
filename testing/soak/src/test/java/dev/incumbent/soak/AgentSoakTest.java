package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.soak.Measure.Kind;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The agent, and a worker in each language. A worker leads a service of its own, is a candidate for
 * a shared one, and has a job. It answers {@code runs} with the number of that job's runs, and
 * {@code measure} with its live objects and its tasks.
 */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class AgentSoakTest {
  private static final Path WORKERS = Path.of("src/test/resources/workers").toAbsolutePath();
  private static final Path LANGUAGES = Path.of("../../languages").toAbsolutePath().normalize();
  private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  /** The limit of {@code RecordSyncs}, which only a stretched run reaches. */
  private static final int CACHED_ELECTIONS = 2_200;

  private static final String CACHE = "a client caches up to 2,200 records";
  private static final String CACHE_ENTRY = "dev.incumbent.core.records.sync.RecordSync";

  /** What an entry refers to. It includes no type of the agent or of the client's threads. */
  private static final String CACHED_TYPES =
      "(?!%s$)(dev\\.incumbent\\.(core|codec|election|fencing|session)\\.|java\\.(lang|util)\\.|\\[).*"
          .formatted(CACHE_ENTRY);

  private final int port = Ports.free();
  private final List<Subject> workers = new ArrayList<>();

  @Test
  void doesNotGrow() throws Exception {
    try (Database database = new Database();
        Soak soak = new Soak("agent");
        Coordinator client = database.connect()) {
      soak.measure(database::read);
      // It keeps an ended candidacy for a while. The low limit makes that independent of speed.
      Subject agent =
          soak.incumbent(
              "agent",
              "agent --ttl %s --coordinator %s --fence db=%2$s --http 127.0.0.1:%d"
                  .formatted(Soak.TTL_OPTION, database.url(), port),
              "--max-candidacies=16");
      Path go = buildGoWorker(soak.file("build"));
      Actions.awaitPage(agent, port, "/ready", "");
      start(soak, "go", go.toString());
      start(soak, "python", ServerProgram.PYTHON.path().toString(), "-B", WORKERS + "/worker.py");
      Path script = Files.copy(WORKERS.resolve("worker.mjs"), go.resolveSibling("worker.mjs"));
      Files.copy(LANGUAGES.resolve("node/incumbent.mjs"), script.resolveSibling("incumbent.mjs"));
      // Compiled code would count as live objects.
      start(soak, "node", ServerProgram.NODE.path().toString(), "--jitless", script.toString());
      Actions.awaitCandidates(client, "shared", workers.size());
      agent.await("creates the job table, with its first job", database::hasJobTable);
      JobStore jobs = database.jobs();
      agent.await("creates the jobs", () -> jobs.list().size() == workers.size());

      soak.idle();

      soak.allow(Database.jobHistory(workers.size(), 100));
      soak.allow(List.of(Bound.perCycle(1_000, "agent: log bytes", "logs each leadership")));
      soak.repeat(
          "hand-overs and runs",
          9,
          _ -> {
            runJobs(jobs, () -> Actions.handOver(client, "shared", workers.size()));
            campaignOnce(agent, client, "order");
          });

      soak.allow(Database.deletedElections(1));
      soak.repeat(
          "new elections",
          10,
          number -> campaignOnce(agent, client, "order-" + number),
          Bound.atMost(CACHED_ELECTIONS, "agent: instances of " + CACHE_ENTRY, CACHE),
          Bound.perCycle(25, "agent: instances of " + CACHED_TYPES, CACHE),
          Bound.perCycle(200, "agent: live objects", CACHE),
          Bound.perCycle(16_000, "agent: live bytes", CACHE));

      soak.assertNoGrowth();
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  private void runJobs(JobStore jobs, Step meanwhile) throws Exception {
    List<String> before = new ArrayList<>();
    for (Subject worker : workers) {
      before.add(worker.ask("runs"));
      worker.await("accepts a request", () -> jobs.runNow(worker.name()));
    }
    meanwhile.run();
    for (Subject worker : workers) {
      String runs = before.remove(0);
      worker.await("runs its job", () -> !worker.ask("runs").equals(runs));
    }
  }

  /** An application that joins a new election, and leaves it. */
  private void campaignOnce(Subject agent, Coordinator client, String election) throws Exception {
    String reply = Actions.post(port, "/v1/candidacies", "{\"election\":\"" + election + "\"}");
    String path =
        "/v1/candidacies/" + ID.matcher(reply).results().findFirst().orElseThrow().group(1);
    Actions.awaitPage(agent, port, path + "?while=standby", "\"leading\"");
    Actions.awaitPage(agent, port, "/v1/elections/" + election, election);
    Actions.awaitPage(agent, port, "/metrics", "");
    Actions.post(port, path + "/leave", "{\"stopped\":true}");
    Actions.delete(client, election);
  }

  private void start(Soak soak, String language, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("INCUMBENT_AGENT", "http://127.0.0.1:" + port);
    builder.environment().put("PYTHONPATH", LANGUAGES.resolve("python/src").toString());
    Subject worker = soak.start(language, builder, true);
    workers.add(worker);
    soak.measure(() -> {
      String[] numbers = worker.ask("measure").split(" ");
      return Map.of(
          new Measure(language, Kind.OBJECTS), Long.parseLong(numbers[0]),
          new Measure(language, Kind.TASKS), Long.parseLong(numbers[1]));
    });
  }

  private static Path buildGoWorker(Path directory) throws IOException, InterruptedException {
    Files.copy(WORKERS.resolve("worker.go"), Files.createDirectories(directory).resolve("main.go"));
    Files.writeString(
        directory.resolve("go.mod"),
        """
        module worker
        go 1.19
        require incumbent.invalid/incumbent v0.0.0
        replace incumbent.invalid/incumbent => "%s"
        """
            .formatted(LANGUAGES.resolve("go")));
    ProcessBuilder build =
        new ProcessBuilder(ServerProgram.GO.path().toString(), "build", "-buildvcs=false")
            .directory(directory.toFile())
            .redirectErrorStream(true);
    build.environment().put("GOPROXY", "off");
    build.environment().put("GOCACHE", Path.of("target", "go-cache").toAbsolutePath().toString());
    Process go = build.start();
    List<String> output = go.inputReader().lines().toList();
    assertThat(go.waitFor()).as("go build: %s", output).isZero();
    return directory.resolve("worker");
  }
}
