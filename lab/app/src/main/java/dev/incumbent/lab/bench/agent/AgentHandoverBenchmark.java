package dev.incumbent.lab.bench.agent;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Planned hand-overs between two candidates, with an agent each or with the Java client.
 *
 * <p>{@code agent-handover} alternates two unfenced candidates in the benchmark's JVM, which use
 * either an agent each, over keep-alive connections, or the Java client. A third client requests
 * each hand-over.
 */
public final class AgentHandoverBenchmark implements BenchmarkProcedure {
  private static final ElectionName ELECTION = new ElectionName("bench");
  private static final long PAUSE_MILLIS = 20;

  /** The start or the end of a candidate's work. */
  private record WorkEvent(boolean isStart, long nanos) {}

  @Override
  public List<ComparedSystem> systems() {
    return List.of(new AgentSystem(true), new AgentSystem(false));
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    return START_MILLIS + runs * (PAUSE_MILLIS + 20);
  }

  @Override
  public List<String> measureRound(BenchmarkRun run) throws InterruptedException {
    BlockingQueue<WorkEvent> events = new LinkedBlockingQueue<>();
    List<Coordinator> clients = new ArrayList<>();
    try (ChildProcesses children = new ChildProcesses(run.directory())) {
      run.registerCleanup().accept(children::close);
      SystemServers servers = run.system().servers(children, run.directory());
      servers.start();
      try {
        clients.add(connect(servers));
        for (String name : List.of("first", "second")) {
          if (run.system().equals(new AgentSystem(true))) {
            String url = AgentSystem.startAgent(children, servers.endpoints()).url();
            Daemon.thread("bench-" + name, () -> campaign(url, events)).start();
          } else {
            clients.add(campaign(connect(servers), name, events));
          }
        }
        return measure(run, clients.getFirst(), events);
      } finally {
        clients.forEach(Coordinator::close);
      }
    }
  }

  private static Coordinator connect(SystemServers servers) {
    return Coordinators.connect(servers.endpoints(), ClientConfig.ofThisProcess());
  }

  private static List<String> measure(
      BenchmarkRun run, Coordinator operator, BlockingQueue<WorkEvent> events)
      throws InterruptedException {
    List<String> violations = new ArrayList<>();
    next(events);
    for (int i = -run.warmUpRuns(); i < run.runs(); i++) {
      operator.elections().requestHandover(ELECTION, awaitStandby(operator)).join();
      WorkEvent end = next(events);
      WorkEvent start = next(events);
      if (end.isStart() || !start.isStart()) {
        violations.add("a successor started before its predecessor had stopped");
      }
      if (i >= 0) {
        run.figure().addNanos(start.nanos() - end.nanos());
      }
    }
    return violations;
  }

  private static CandidateName awaitStandby(Coordinator operator) throws InterruptedException {
    for (int tries = 0; tries < 1_000; tries++) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      List<ElectionView.Waiting> queue =
          operator
              .elections()
              .find(ELECTION, Freshness.LINEARIZABLE)
              .join()
              .value()
              .orElseThrow()
              .view()
              .queue();
      if (!queue.isEmpty()) {
        return queue.getFirst().candidate();
      }
    }
    throw new IllegalStateException("no candidate is waiting");
  }

  private static WorkEvent next(BlockingQueue<WorkEvent> events) throws InterruptedException {
    WorkEvent event = events.poll(1, TimeUnit.MINUTES);
    if (event == null) {
      throw new IllegalStateException("no hand-over happened within a minute");
    }
    return event;
  }

  private static Coordinator campaign(
      Coordinator client, String name, BlockingQueue<WorkEvent> events) {
    client.campaign(
        CampaignConfig.of(ELECTION, new CandidateName(name)).build(),
        leadership -> {
          events.add(new WorkEvent(true, System.nanoTime()));
          leadership.stopSignal().await();
          events.add(new WorkEvent(false, System.nanoTime()));
        });
    return client;
  }

  /** Campaigns through the agent's HTTP API until the agent exits. */
  private static void campaign(String url, BlockingQueue<WorkEvent> events) {
    try {
      JsonObject reply = call(url, "{\"election\":\"" + ELECTION + "\"}");
      String candidacy = url + "/" + reply.get("id").getAsString();
      while (true) {
        reply = pollWhile("standby", candidacy, reply);
        events.add(new WorkEvent(true, System.nanoTime()));
        reply = pollWhile("leading", candidacy, reply);
        events.add(new WorkEvent(false, System.nanoTime()));
        reply = call(candidacy + "/stopped", "{\"token\":" + reply.get("token") + "}");
      }
    } catch (IOException _) {
      // The run is over, or it will fail because no further event arrives.
    }
  }

  private static JsonObject pollWhile(String state, String candidacy, JsonObject last)
      throws IOException {
    JsonObject reply = last;
    while (reply.get("state").getAsString().equals(state)) {
      reply = call(candidacy + "?while=" + state, "");
    }
    if (reply.get("state").getAsString().equals("lost")) {
      throw new IOException("the candidacy has ended");
    }
    return reply;
  }

  private static JsonObject call(String url, String body) throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    if (!body.isEmpty()) {
      connection.setDoOutput(true);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }
    try (InputStream reply = connection.getInputStream()) {
      return JsonParser.parseString(new String(reply.readAllBytes(), StandardCharsets.UTF_8))
          .getAsJsonObject();
    }
  }
}
