package dev.incumbent.cli.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Ports;
import dev.incumbent.monitor.dashboard.Dashboard;
import dev.incumbent.monitor.exporter.ElectionMetrics;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cli")
class DashboardTest {
  @TempDir Path directory;

  @Test
  void readsNothingWithoutARequestAndOnceForAnyNumberOfThem() {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    Dashboard.Settings settings =
        new Dashboard.Settings(CoordinatorUri.of(uri), "", Duration.ofHours(1));
    AtomicInteger reads = new AtomicInteger();
    try (Coordinator real =
            Coordinators.connect(
                uri, new ClientConfig(ClientConfig.of("ui").timings(), "ui", Optional.empty()));
        Dashboard dashboard =
            new Dashboard(
                beforeEachRead(real, reads::incrementAndGet),
                settings,
                new Output(System.out, System.err, false, true))) {
      CommandLineRun.setUpStore(uri);
      assertThat(reads).hasValue(0);
      Map<String, HttpPage.Route> pages = dashboard.pages();
      Await.until(() -> pages.get("/data/attention").render(Map.of()).text().contains("\"live\""));
      for (int request = 0; request < 100; request++) {
        pages.values().forEach(page -> page.render(Map.of()));
      }
      long age = ageMillis(pages);
      Await.until(() -> ageMillis(pages) > age);
      assertThat(reads).hasValue(1);
    }
  }

  private static long ageMillis(Map<String, HttpPage.Route> pages) {
    return JsonParser.parseString(pages.get("/data/attention").render(Map.of()).text())
        .getAsJsonObject()
        .getAsJsonObject("status")
        .get("ageMillis")
        .getAsLong();
  }

  @Test
  void aHungReadMarksTheExportersCoordinatorAsDown() throws InterruptedException {
    Semaphore reads = new Semaphore(0);
    try (Incumbent application = Incumbent.connect("jdbc:sqlite:" + directory.resolve("e.db"))) {
      application.lead("orders", _ -> {}).finished().toCompletableFuture().join();
      Coordinator hanging =
          beforeEachRead(application.coordinator(), reads::acquireUninterruptibly);
      ElectionMonitor monitor = new ElectionMonitor(hanging, "", Duration.ofSeconds(1));
      Supplier<HttpPage> page =
          ElectionMetrics.pages(monitor, Optional.empty(), "").get("/metrics");
      Await.until(() -> {
        reads.release();
        monitor.refresh();
        return page.get().text().contains("election=\"orders\"");
      });

      Thread reader = new Thread(monitor::refresh);
      reader.start();
      try {
        Await.until(() -> page.get().text().contains("\nincumbent_exporter_coordinator_up 0"));
        assertThat(page.get().text()).contains("last_read_timestamp").doesNotContain("election=");
        assertThat(monitor.overview().problem()).contains("reading the elections takes too long");
      } finally {
        reads.release();
        reader.join();
      }
    }
  }

  private static Coordinator beforeEachRead(Coordinator real, Runnable action) {
    return (Coordinator)
        Proxy.newProxyInstance(
            Coordinator.class.getClassLoader(),
            new Class<?>[] {Coordinator.class},
            (_, method, arguments) -> {
              if (!method.getName().matches("health|capabilities")) {
                action.run();
              }
              return method.invoke(real, arguments);
            });
  }

  @Test
  void anUnexpectedErrorAppearsWithItsCauseUntilAReadSucceeds() {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    Dashboard.Settings settings =
        new Dashboard.Settings(CoordinatorUri.of(uri), "", Duration.ofMillis(100));
    AtomicInteger reads = new AtomicInteger();
    AtomicBoolean broken = new AtomicBoolean(true);
    Runnable fault =
        () -> {
          reads.incrementAndGet();
          if (broken.get()) {
            throw new IllegalStateException("bad record, password=Sesame");
          }
        };
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Output output = new Output(System.out, new PrintStream(err, true, UTF_8), false, true);
    try (Coordinator real = Coordinators.connect(uri, ClientConfig.of("ui"));
        Dashboard dashboard = new Dashboard(beforeEachRead(real, fault), settings, output)) {
      HttpPage.Route page = dashboard.pages().get("/data/attention");
      Await.until(() -> page.render(Map.of()).text().contains("\"lost\"") && reads.get() > 3);
      assertThat(page.render(Map.of()).text()).contains("bad record").doesNotContain("Sesame");
      broken.set(false);
      Await.until(() -> page.render(Map.of()).text().contains("\"live\""));
    }
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "incumbent: cannot read the elections: unexpected error: "
                + "java.lang.IllegalStateException: bad record, password=***",
            "incumbent: the coordinator is available again");
  }

  @Test
  void warnsOfAnUnreachableCoordinatorBeforeAPageIsOpened() {
    String uri = "postgres://app:Sesame@127.0.0.1:" + Ports.free() + "/db";
    try (RunningUi ui = new RunningUi(uri, "100ms", "2s")) {
      Await.until(ui::err, () -> ui.err().contains("cannot read the elections"));
      ui.awaitData("attention", "\"jobs\":{\"state\":\"lost\"");
      assertThat(ui.err()).containsOnlyOnce("cannot read").doesNotContain("Sesame");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ui --http 127.0.0.1:PORT --coordinator",
        "ui --http 127.0.0.1:PORT --coordinator incumbent://127.0.0.1:PORT --url",
        "exporter --http 127.0.0.1:PORT --coordinator",
        "jobs list --coordinator",
        "jobs list --url"
      })
  @Timeout(60)
  void aMistypedSqlitePathIsRejectedAndNotCreated(String command) {
    String line = command.replace("PORT", Integer.toString(Ports.free()));
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add("jdbc:sqlite:" + directory.resolve("typo.db"));
    CommandLineRun run = CommandLineRun.of(words.toArray(String[]::new));
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("typo.db' does not exist");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void noReplyContainsThePassword() {
    String h2 = "jdbc:h2:" + directory.resolve("db") + ";USER=app;PASSWORD=Sesame";
    CommandLineRun.setUpStore(h2);
    assertHidden(h2, "\"live\"");
    assertHidden("postgres://app:Sesame@127.0.0.1:" + Ports.free() + "/db", "\"lost\"");
  }

  private static void assertHidden(String uri, String state) {
    try (RunningUi ui = new RunningUi(uri, "100ms", "2s")) {
      RunningUi.await(ui.url() + "data/attention", state);
      for (String view : List.of("attention", "elections", "election", "nodes")) {
        assertThat(RunningUi.get(ui.url() + "data/" + view))
            .contains("\"coordinator\":\"")
            .doesNotContainIgnoringCase("Sesame");
      }
    }
  }

  @Test
  void twoDevClustersEachServeTheirOwnDashboard() throws Exception {
    try (ChildProcesses children = new ChildProcesses(directory)) {
      for (JsonObject dev : List.of(dev(children, "first"), dev(children, "second"))) {
        assertThat(dev.get("dashboard").getAsString()).matches(".*/[0-9a-f]{32}/");
        assertThat(RunningUi.await(dev.get("dashboard").getAsString() + "data/nodes", "\"live\""))
            .contains(dev.get("coordinator").getAsString());
      }
    }
  }

  private JsonObject dev(ChildProcesses children, String name) throws Exception {
    CompletableFuture<String> line = new CompletableFuture<>();
    Path temporary = Files.createDirectory(directory.resolve(name + "-tmp"));
    children.java(
        name,
        List.of(
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + temporary),
        List.of(
            Main.class.getName(),
            "dev",
            "--json",
            "--nodes",
            "1",
            "--port",
            Integer.toString(devPort())),
        line::complete);
    return JsonParser.parseString(Await.answer(line)).getAsJsonObject();
  }

  /** A node of {@code dev} also listens 100 ports higher. */
  private static int devPort() {
    while (true) {
      try (ServerSocket raft =
          new ServerSocket(Ports.free() + 100, 1, InetAddress.getLoopbackAddress())) {
        return raft.getLocalPort() - 100;
      } catch (IOException _) {
        // Tries another pair.
      }
    }
  }
}
