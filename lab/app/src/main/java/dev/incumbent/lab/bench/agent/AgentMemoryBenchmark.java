package dev.incumbent.lab.bench.agent;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.servers.ServerFootprint;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** One agent leads 1,000 elections, each of which is long-polled on a connection of its own. */
public final class AgentMemoryBenchmark implements BenchmarkProcedure {
  private static final int CANDIDACIES = 1_000;
  private static final int HOLD_SECONDS = 60;
  private static final long START_GAP_MILLIS = 5;

  @Override
  public ComparedSystem incumbent() {
    return new AgentSystem(true);
  }

  @Override
  public int rounds() {
    return Integer.MAX_VALUE;
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    return START_MILLIS + CANDIDACIES * START_GAP_MILLIS + HOLD_SECONDS * 1_000L;
  }

  @Override
  public List<String> measureRound(BenchmarkRun run) throws InterruptedException {
    try (ChildProcesses children = new ChildProcesses(run.directory())) {
      run.registerCleanup().accept(children::close);
      SystemServers servers = run.system().servers(children, run.directory());
      servers.start();
      AgentSystem.Started agent = AgentSystem.startAgent(children, servers.endpoints());
      PollingApplication application = new PollingApplication(agent.url());
      for (int i = 0; i < CANDIDACIES; i++) {
        application.campaign("bench-" + i);
        TimeUnit.MILLISECONDS.sleep(START_GAP_MILLIS);
      }
      double maxMebibytes = 0;
      for (int second = 0; second < HOLD_SECONDS; second++) {
        TimeUnit.SECONDS.sleep(1);
        maxMebibytes =
            Math.max(maxMebibytes, ServerFootprint.residentMebibytes(agent.process().pid()));
      }
      if (application.leading.size() < CANDIDACIES) {
        throw new IllegalStateException("only " + application.leading.size() + " candidacies lead");
      }
      run.figure().add(maxMebibytes);
      ServerFootprint footprint = ServerFootprint.of(List.of(agent.process()), run.directory());
      run.figure()
          .beside("threads", "threads")
          .add(footprint.amount(ServerFootprint.Resource.THREADS));
      return List.of();
    }
  }

  /** Polls each candidacy until a call fails, and never campaigns again. */
  private static final class PollingApplication {
    private final HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<String> leading = ConcurrentHashMap.newKeySet();
    private final String url;

    PollingApplication(String url) {
      this.url = url;
    }

    void campaign(String election) {
      send(
          election,
          HttpRequest.newBuilder(URI.create(url))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString("{\"election\":\"" + election + "\"}")));
    }

    private void send(String election, HttpRequest.Builder request) {
      var _ =
          http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
              .whenComplete((response, failure) -> {
                if (failure == null && response.statusCode() == 200) {
                  poll(election, JsonParser.parseString(response.body()).getAsJsonObject());
                } else {
                  leading.remove(election);
                }
              });
    }

    private void poll(String election, JsonObject reply) {
      String state = reply.get("state").getAsString();
      if (state.equals("leading")) {
        leading.add(election);
      }
      String next = url + "/" + reply.get("id").getAsString() + "?while=" + state;
      send(election, HttpRequest.newBuilder(URI.create(next)));
    }
  }
}
