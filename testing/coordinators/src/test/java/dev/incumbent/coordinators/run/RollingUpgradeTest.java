package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The built-in cluster is upgraded from the last release, and rolled back, node by node. */
@Tag("cluster")
@Tag("ci")
@EnabledOnOs(OS.LINUX)
final class RollingUpgradeTest {
  private static final int NODES = 3;
  private static final int WRITERS = 4;
  private static final int WRITES_PER_STEP = 25;

  @TempDir Path folder;

  /** The front ports, the Raft ports, the HTTP ports. */
  private final List<Integer> ports = Ports.free(3 * NODES);

  private final Map<String, Process> processes = new TreeMap<>();
  private final List<Writer> writers = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @AfterEach
  void stop() throws InterruptedException {
    writers.forEach(writer -> writer.task.cancel(true));
    for (Process process : processes.values()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  @Timeout(1_500)
  void losesNoAcknowledgedWriteAndNoLeadership() throws Exception {
    Path released = ReleasedJar.path();
    for (int node = 0; node < NODES; node++) {
      startNode(released, node, "--bootstrap");
    }
    IntStream.range(0, NODES).forEach(this::awaitReady);
    start("old-client", released, "run", "nightly", "--ttl=60s", uri(), "--", "sleep", "1500");
    Await.until(() -> log("old-client"), () -> log("old-client").contains("with token"));
    ClientConfig config = ClientConfig.of("writer").withTtl(Duration.ofSeconds(60));
    try (Coordinator client = Coordinators.connect("incumbent://" + peers(), config)) {
      Leadership leadership = lead(client);
      IntStream.range(0, WRITERS)
          .forEach(i -> writers.add(new Writer(client, leadership, "k" + i)));

      roll(RunnableJar.JAR);
      roll(released);

      for (Writer writer : writers) {
        writer.finish();
      }
      assertThat(leadership.stopSignal().cause()).isEmpty();
      for (String election : List.of("orders", "nightly")) {
        var read = client.elections().find(new ElectionName(election), Freshness.LINEARIZABLE);
        var view = Await.answer(read).value().orElseThrow().view();
        assertThat(view.holder()).as(election).isPresent();
        assertThat(view.history()).as("ended leaderships of " + election).isEmpty();
      }
      assertThat(processes.values()).allMatch(Process::isAlive);
    }
  }

  /** The documented procedure: stop a node, start it with the other jar, wait for /ready. */
  private void roll(Path jar) throws Exception {
    for (int node = 0; node < NODES; node++) {
      Process running = processes.get("node" + node);
      running.destroy();
      running.waitFor();
      awaitWrites();
      long committed = metric((node + 1) % NODES, "committed_index");
      startNode(jar, node);
      awaitReady(node);
      assertThat(metric(node, "applied_index")).as("once ready").isGreaterThanOrEqualTo(committed);
      awaitWrites();
    }
  }

  private void awaitWrites() throws Exception {
    for (Writer writer : writers) {
      long wanted = writer.acknowledged + WRITES_PER_STEP;
      Await.until("writes continue", () -> writer.acknowledged >= wanted || writer.task.isDone());
      if (writer.task.isDone()) {
        writer.task.get();
      }
    }
  }

  /** Counts in one key. Each write is conditional on the one before, so a lost one is noticed. */
  private static final class Writer {
    private final FutureTask<Void> task = new FutureTask<>(this::write, null);
    private final FencedStore store;
    private final FencedStore.Writer leader;
    private final String key;
    private volatile long acknowledged;
    private volatile boolean finishing;
    private long version;

    Writer(Coordinator client, Leadership leadership, String key) {
      this.store = client.store();
      this.leader = FencedStore.Writer.of(leadership);
      this.key = key;
      new Thread(task, "writer-" + key).start();
    }

    private void write() {
      while (!finishing && !task.isCancelled()) {
        Bytes next = Bytes.utf8(Long.toString(acknowledged + 1));
        Optional<Long> written = answer(store.put(leader, key, next, OptionalLong.of(version)));
        if (written.isPresent()) {
          version = written.get();
          acknowledged = acknowledged + 1;
        } else {
          verify();
        }
      }
      verify();
    }

    /** A write that failed may have been applied. One that was acknowledged must have been. */
    private void verify() {
      while (!task.isCancelled()) {
        var read = answer(store.get(key, Freshness.LINEARIZABLE));
        if (read.isPresent()) {
          Optional<FencedStore.Stored> stored = read.get().value();
          long count = stored.map(it -> Long.parseLong(it.value().toUtf8())).orElse(0L);
          assertThat(count).as(key).isBetween(acknowledged, acknowledged + 1);
          version = stored.map(FencedStore.Stored::version).orElse(0L);
          return;
        }
      }
    }

    private static <T> Optional<T> answer(CompletableFuture<T> call) {
      try {
        return Optional.of(call.get());
      } catch (ExecutionException | InterruptedException _) {
        return Optional.empty();
      }
    }

    void finish() throws Exception {
      finishing = true;
      task.get();
    }
  }

  private static Leadership lead(Coordinator client) throws Exception {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    Candidacy _ =
        client.campaign(
            CampaignConfig.of(new ElectionName("orders"), new CandidateName("writer")).build(),
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
            });
    return Await.answer(leads);
  }

  private void startNode(Path jar, int node, String... more) throws IOException {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("server", "--listen=" + address(node), "--peers=" + peers()));
    words.add("--raft-port=" + ports.get(NODES + node));
    words.add("--http=" + address(2 * NODES + node));
    words.add("--data=" + folder.resolve("data" + node));
    words.addAll(List.of(more));
    start("node" + node, jar, words.toArray(String[]::new));
  }

  private void start(String name, Path jar, String... words) throws IOException {
    processes.put(
        name,
        new ProcessBuilder(RunnableJar.line(jar, List.of(), List.of(words)))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(name).toFile()))
            .start());
  }

  private void awaitReady(int node) {
    Await.until(
        () -> "node " + node + " is ready:\n" + log("node" + node),
        () -> get(node, "/ready").isPresent());
  }

  private long metric(int node, String name) throws InterruptedException {
    String prefix = "incumbent_node_" + name + " ";
    while (true) {
      Optional<String> line =
          get(node, "/metrics").orElse("").lines().filter(it -> it.startsWith(prefix)).findAny();
      if (line.isPresent()) {
        return (long) Double.parseDouble(line.get().substring(prefix.length()));
      }
    }
  }

  /** Returns the body if the status is 200. */
  private Optional<String> get(int node, String path) throws InterruptedException {
    URI uri = URI.create("http://" + address(2 * NODES + node) + path);
    try {
      return Optional.of(
              http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()))
          .filter(response -> response.statusCode() == 200)
          .map(HttpResponse::body);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private String log(String name) {
    try {
      return Files.readString(folder.resolve(name));
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String address(int port) {
    return "127.0.0.1:" + ports.get(port);
  }

  private String peers() {
    return String.join(",", IntStream.range(0, NODES).mapToObj(this::address).toList());
  }

  private String uri() {
    return "--coordinator=incumbent://" + peers();
  }
}
