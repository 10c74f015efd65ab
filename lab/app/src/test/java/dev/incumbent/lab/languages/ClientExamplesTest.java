package dev.incumbent.lab.languages;

import static dev.incumbent.lab.languages.ClientPrograms.CLIENTS;
import static dev.incumbent.lab.languages.ManualShell.block;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.ServerProgram;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The programs and commands of the manual, read from its pages. */
@Tag("languages")
class ClientExamplesTest {
  private static final String GUIDE = "docs/guides/other-languages.md";
  private static final String FRAMEWORKS = "docs/guides/python-frameworks.md";

  @TempDir Path project;
  private ManualShell shell;

  @BeforeEach
  void start() throws Exception {
    shell = new ManualShell(project);
  }

  @AfterEach
  void stop() throws Exception {
    shell.stop();
  }

  @Test
  void pythonExampleRejectsAStaleGrantAndContinues() throws Exception {
    ClientPackage.PYTHON.install(project);
    List<String> command = ClientPackage.PYTHON.compile(project, block(GUIDE, "Python", "python"));
    shell.setUp(block(GUIDE, "Install", "sh"));
    shell.sql("INSERT INTO shipment VALUES ('packed')");
    ChildProcess app = shell.start(String.join(" ", command));
    awaitState("shipment", "shipped");

    shell.sql("UPDATE incumbent_fence SET grant_id = '' WHERE scope = 'ship'");
    shell.await("the rejection", () -> shell.incumbent("show ship").out().contains("stale"));

    shell.sql("UPDATE shipment SET state = 'packed'");
    awaitState("shipment", "shipped");
    assertThat(shell.terminate(app)).isZero();
  }

  @Test
  void schedulerExampleRunsUntilItsServiceStops() throws Exception {
    ClientPackage.PYTHON.install(project);
    String program =
        """
        import psycopg, threading
        from incumbent import Agent, Leadership
        agent = Agent()

        def ship_packed(leadership):
            with psycopg.connect("dbname=shop") as db:
                leadership.fence(db)
                db.execute("UPDATE shipment SET state = 'shipped'")

        %s
        agent.run()
        assert "APScheduler" not in [thread.name for thread in threading.enumerate()]
        """
            .formatted(block(GUIDE, "Services", "python"));
    List<String> command = ClientPackage.PYTHON.compile(project, program);
    shell.setUp(block(GUIDE, "Install", "sh"));
    shell.sql("INSERT INTO shipment VALUES ('packed')");
    ChildProcess app = shell.start(String.join(" ", command));

    awaitState("shipment", "shipped");
    assertReleasesAtSigterm(app);
  }

  @ParameterizedTest
  @EnumSource
  void guideExampleSurvivesAnErrorAndARestartOfTheAgent(ClientPackage library) throws Exception {
    library.install(project);
    List<String> command = library.compile(project, block(GUIDE, library.name(), "\\w+"));
    shell.setUp(block(GUIDE, "Install", "sh"));
    shell.sql("ALTER TABLE shipment RENAME TO away");
    ChildProcess app = shell.start(String.join(" ", command));
    shell.await("the error", () -> shell.incumbent("show ship").out().contains("shipment"));

    shell.sql("ALTER TABLE away RENAME TO shipment; INSERT INTO shipment VALUES ('packed')");
    shipAndInvoice();

    shell.restartAgent();
    shell.sql("UPDATE shipment SET state = 'packed'");
    shipAndInvoice();
    assertReleasesAtSigterm(app);
  }

  @Test
  void djangoMigratesPassesItsTestsAndReleasesUnderGunicorn() throws Exception {
    String gunicorn = setUpExample("django");
    for (String options : List.of("", " --preload")) {
      ChildProcess server = shell.start(gunicorn + options);
      awaitStandbys(1);
      post();
      shipAndInvoice();
      assertReleasesAtSigterm(server);
    }
  }

  @Test
  void djangoReleasesUnderUwsgiAndInItsOwnProcess() throws Exception {
    setUpExample("django");
    String uwsgi =
        block(FRAMEWORKS, "uWSGI", "sh").strip().replace("8000", String.valueOf(shell.webPort))
            + " --virtualenv .venv";

    ChildProcess threadless = shell.start(uwsgi.replace("--enable-threads", "") + " --logto log");
    Path log = project.resolve("log");
    shell.await(
        "the error",
        () -> Files.exists(log) && Files.readString(log).contains("uWSGI with --enable-threads"));
    shell.terminate(threadless);

    ChildProcess server = shell.start(uwsgi);
    awaitStandbys(1);
    post();
    shipAndInvoice();
    assertReleasesAtSigterm(server);

    shell.sql("INSERT INTO shipment (state) VALUES ('packed')");
    ChildProcess worker = shell.start("python3 worker.py");
    shipAndInvoice();
    assertReleasesAtSigterm(worker);

    // uWSGI ignores SIGTERM while it loads the application. With --cheap, it forks no worker.
    ChildProcess preloaded = shell.start(uwsgi.replace("--lazy-apps", "--cheap") + " --logto log");
    shell.await("the warning", () -> Files.readString(log).contains("uWSGI with --lazy-apps"));
    preloaded.crash();
  }

  @Test
  void celeryWorkerGetsTheRunWithItsIdempotencyKey() throws Exception {
    ClientPackage.PYTHON.install(project);
    ClientPrograms.copy(CLIENTS.resolve("examples/celery"), project);
    assertThat(project.resolve("schedule.py"))
        .content()
        .endsWith(block(FRAMEWORKS, "Celery", "python"));
    shell.setUp(block(GUIDE, "Install", "sh"));
    shell.sql("INSERT INTO shipment VALUES ('shipped')");
    int port = Ports.free();
    shell.start(ServerProgram.REDIS.path() + " --bind 127.0.0.1 --save '' --port " + port);
    String python = "env CELERY_BROKER_URL=redis://127.0.0.1:" + port + " python3 ";
    ChildProcess worker =
        shell.start(python + "-m celery -A tasks worker --pool solo -l info --logfile log");
    ChildProcess schedule = shell.start(python + "schedule.py");

    shell.await("the job", () -> shell.incumbent("jobs run invoice --wait 0s").exitCode() == 0);

    awaitState("shipment", "invoiced");
    assertThat(project.resolve("log")).content().contains("tasks.invoice[invoice");
    assertThat(shell.terminate(schedule)).isZero();
    shell.terminate(worker);
  }

  @Test
  void fastApiExitsAsAStandbyAndReleasesAsTheLeader() throws Exception {
    String uvicorn = setUpExample("fastapi");
    ChildProcess leader = shell.start(uvicorn);
    post();
    shipAndInvoice();

    ChildProcess standby = shell.start(uvicorn + " --port " + Ports.free());
    awaitStandbys(1);
    shell.terminate(standby);
    assertReleasesAtSigterm(leader);
  }

  /** Greenlets, unlike threads, continue in a forked child. */
  @Test
  void preloadedGeventWorkersNeitherShareNorEndTheMastersGrant() throws Exception {
    ClientPackage.PYTHON.install(project);
    Files.copy(ClientPrograms.APPS.resolve("installed/preloaded.py"), project.resolve("web.py"));
    shell.setUp(block(GUIDE, "Install", "sh"));
    shell.sql("CREATE TABLE done (pid int, token bigint)");
    ChildProcess master =
        shell.start(
            "python3 -m gunicorn -k gevent --preload -w 2 web -b 127.0.0.1:" + shell.webPort);

    awaitStandbys(2);
    int writes = shell.sql("SELECT 1 FROM done").size();
    shell.await("more writes", () -> shell.sql("SELECT 1 FROM done").size() > writes + 10);

    assertThat(shell.sql("SELECT DISTINCT pid || ' ' || token FROM done"))
        .containsExactly(master.pid() + " 1");
    assertReleasesAtSigterm(master);
  }

  private String setUpExample(String name) throws Exception {
    ClientPackage.PYTHON.install(project);
    ClientPrograms.copy(CLIENTS.resolve("examples/" + name), project);
    return shell.setUp(block(FRAMEWORKS, name, "sh"));
  }

  private void post() {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    URI uri = URI.create("http://127.0.0.1:" + shell.webPort + "/shipments");
    HttpRequest request =
        HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody()).build();
    shell.await(
        "a shipment is accepted",
        () ->
            http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null && response.statusCode() == 201)
                .join());
  }

  private void shipAndInvoice() {
    shell.await("shipping", () -> !shell.sql("SELECT state FROM shipment").contains("packed"));
    shell.await("the job", () -> shell.incumbent("jobs run invoice --wait 0s").exitCode() == 0);
    awaitState("shipment", "invoiced");
  }

  private void awaitState(String table, String state) {
    shell.await(
        state, () -> shell.sql("SELECT DISTINCT state FROM " + table).equals(List.of(state)));
  }

  private void awaitStandbys(int count) {
    shell.await(
        count + " standbys",
        () -> {
          JsonObject election = show();
          return election.has("queue") && election.getAsJsonArray("queue").size() == count;
        });
  }

  private void assertReleasesAtSigterm(ChildProcess app) {
    // Newer versions of uvicorn raise the signal again after their shutdown.
    assertThat(shell.terminate(app)).isIn(0, 143);
    awaitStandbys(0);
    shell.await("a vacancy", () -> show().get("holder") instanceof JsonNull);
    JsonObject last =
        show().getAsJsonArray("history").asList().stream()
            .map(JsonElement::getAsJsonObject)
            .max(Comparator.comparingLong(it -> it.get("token").getAsLong()))
            .orElseThrow();
    assertThat(last.get("reason").getAsString()).as("%s", last).isEqualTo("resigned");
  }

  private JsonObject show() {
    CommandLineRun shown = shell.incumbent("show ship --json");
    return JsonParser.parseString(shown.out().isBlank() ? "{}" : shown.out()).getAsJsonObject();
  }
}
