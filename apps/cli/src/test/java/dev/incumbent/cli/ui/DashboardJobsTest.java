package dev.incumbent.cli.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.PostgresServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard's data beside an application with jobs. */
class DashboardJobsTest {
  private static final String JOBS = "\"jobs\":{\"state\":\"%s\"";
  private static final String ELECTIONS_LIVE = "\"status\":{\"state\":\"live\"";

  @TempDir Path directory;
  private String uri;

  @BeforeEach
  void createCoordinator() {
    uri = "jdbc:sqlite:" + directory.resolve("app.db");
    CommandLineRun.setUpStore(uri);
  }

  /** The first command of each concern. */
  private static List<String> commands(String attention) {
    return JsonParser.parseString(attention)
        .getAsJsonObject()
        .getAsJsonArray("concerns")
        .asList()
        .stream()
        .map(it -> it.getAsJsonObject().getAsJsonArray("remedies").get(0))
        .map(JsonElement::getAsJsonObject)
        .map(it -> it.get("command").getAsString())
        .toList();
  }

  @Test
  @Tag("cli")
  void findsTheJobsInTheCoordinatorsDatabaseAndItsCommandsFixThem() throws Exception {
    try (RunningUi ui = new RunningUi(uri, "100ms", "60s")) {
      ui.awaitData("attention", JOBS.formatted("no-table"));
      assertThat(CommandLineRun.at(uri, "jobs", "list").err()).contains("does not exist");
      try (JobsApplication application = new JobsApplication(uri, uri)) {
        application.failOnce("export", "no luck at jdbc:h2:x;PASSWORD=Sesame");
        application.deployAndMiss("invoices");
        application.jobs.pause("export");

        String attention = ui.awaitData("attention", "\"concerns\":3");
        List<String> commands = commands(attention);
        assertThat(commands)
            .containsExactly(
                "incumbent jobs history invoices",
                "incumbent jobs run export --for "
                    + application.jobs.history("export", 1).getFirst().scheduledFor(),
                "incumbent jobs resume export");
        assertThat(attention + ui.awaitData("election?name=job/export", "\"runs\":[{"))
            .contains("no luck", "\"runner\":\"replica\"")
            .doesNotContain("Sesame");
        assertThat(ui.awaitData("election?name=job/invoices", "\"reading\":false"))
            .contains("\"runs\":[]");
        assertThat(ui.awaitData("jobs", "\"runs\":[{\"result\":\"failed\""))
            .contains("no luck")
            .doesNotContain("Sesame");

        for (String command : List.of(commands.get(1) + " --wait 60s", commands.get(2))) {
          String[] words = command.substring("incumbent ".length()).split(" ", -1);
          assertThat(CommandLineRun.at(uri, words).exitCode()).isZero();
        }
        ui.awaitData("attention", "\"concerns\":1");
      }
    }
  }

  @Test
  @Tag("cli")
  void aPrefixAlsoSelectsJobsAndARowWithAnInvalidNameStaysText() throws Exception {
    try (JobsApplication application = new JobsApplication(uri, uri)) {
      application.deployAndMiss("invoices");
      application.deployAndMiss("export");
      application.execute("UPDATE incumbent_job SET job = 'e;\n' WHERE job = 'export'");
    }
    try (RunningUi ui = new RunningUi(uri, "100ms", "60s", "--prefix", "job/e")) {
      assertThat(commands(ui.awaitData("attention", JOBS.formatted("live"))))
          .containsExactly("incumbent jobs history 'e;\n'");
    }
  }

  @Test
  @Tag("cli")
  void aSilentJobDatabaseIsReportedAndDoesNotHideTheElections() throws Exception {
    assertThat(CommandLineRun.at(uri, "run", "orders", "--", "true").exitCode()).isZero();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/app?sslmode=disable";
      try (RunningUi ui = new RunningUi(uri, "100ms", "2s", "--url", url)) {
        ui.awaitData("elections", "did not answer within 2s");
        assertThat(ui.awaitData("elections", ELECTIONS_LIVE)).contains("orders");
      }
    }
  }

  @Test
  @Tag("cli")
  void createsNoH2DatabaseAndRejectsOptionsWithoutOne() {
    String url = "jdbc:h2:" + directory.resolve("typo");
    try (RunningUi ui = new RunningUi(uri, "100ms", "60s", "--url", url)) {
      ui.awaitData("attention", JOBS.formatted("lost"));
    }
    assertThat(directory).isDirectoryNotContaining("glob:**/typo.mv.db");
    CommandLineRun run =
        CommandLineRun.at("incumbent://127.0.0.1:" + Ports.free(), "ui", "--schema", "app");
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--url is missing");
  }

  @Test
  @Tag("cli")
  void createsNoElectionTableAndNoDatabase() throws Exception {
    String empty = "jdbc:sqlite:" + Files.createFile(directory.resolve("empty.db"));
    try (RunningUi ui = new RunningUi(empty, "100ms", "2s")) {
      ui.awaitData("attention", "no candidate has used this database");
      try (Connection connection = new DriverDataSource(empty, "", "").getConnection();
          ResultSet tables = connection.getMetaData().getTables(null, null, "incumbent%", null)) {
        assertThat(tables.next()).isFalse();
      }
      assertThat(CommandLineRun.at(empty, "run", "orders", "--", "true").exitCode()).isZero();
      ui.awaitData("elections", "orders");
    }
    String h2 = "jdbc:h2:" + directory.resolve("typo") + ";AUTO_SERVER=TRUE";
    assertThat(CommandLineRun.at(h2, "jobs", "list").exitCode()).isNotZero();
    assertThat(directory).isDirectoryNotContaining("glob:**/typo.mv.db");
  }

  @Test
  @Tag("postgresql")
  void needsOnlySelectAndRecoversFromAnOutageOfTheJobDatabase() throws Exception {
    PostgresServer server = PostgresServer.begin(List.of("fsync=off"));
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      try (JobsApplication application = new JobsApplication(server.url(), server.url())) {
        application.failOnce("export", "no luck");
        application.execute("CREATE ROLE viewer LOGIN PASSWORD 'Sesame'");
        application.execute("GRANT SELECT ON ALL TABLES IN SCHEMA public TO viewer");
      }
      String viewer = "postgres://viewer:Sesame@127.0.0.1:%d/postgres";
      try (RunningUi ui = new RunningUi(viewer.formatted(server.port()), "100ms", "60s")) {
        ui.awaitData("attention", ELECTIONS_LIVE);
        ui.awaitData("election?name=job/export", "\"runs\":[{");
      }
      String url = viewer.formatted(proxy.port());
      try (RunningUi ui = new RunningUi(uri, "100ms", "60s", "--url", url)) {
        assertThat(commands(ui.awaitData("attention", JOBS.formatted("live"))))
            .singleElement()
            .asString()
            .matches("incumbent jobs run export --for \\S+Z --url <jdbc-url>");
        proxy.cut();
        assertThat(ui.awaitData("attention", JOBS.formatted("lost")))
            .contains("no luck")
            .doesNotContain("Sesame");
        proxy.mend();
        ui.awaitData("attention", JOBS.formatted("live"));
        assertThat(ui.err())
            .containsOnlyOnce("cannot read the jobs")
            .containsOnlyOnce("the job database is available again")
            .doesNotContain("Sesame");
      }
    } finally {
      server.stop();
    }
  }
}
