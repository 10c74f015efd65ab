package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two applications with an agent each run a transactional job under faults (J-1, J-4, A-8). The
 * test creates a file named after a point in the job. The application that reaches that point
 * renames the file to its own name, and waits there until it is deleted.
 */
@Tag("languages")
class ClientJobFaultsTest {
  private static final List<String> POINTS = List.of("written", "completed", "committed");
  private static final long PERIOD_MILLIS = 2_000;

  private record Fault(Consumer<Replica> inject, Consumer<Replica> heal) {}

  private static final List<Fault> FAULTS =
      List.of(
          new Fault(it -> it.app.signal("STOP"), it -> it.app.signal("CONT")),
          new Fault(it -> it.app.crash(), Replica::startApp),
          new Fault(it -> it.agent.child().signal("STOP"), it -> it.agent.child().signal("CONT")),
          new Fault(it -> it.agent.child().crash(), Replica::startAgent));

  @TempDir Path directory;
  private PostgresServer postgres;
  private Connection database;
  private ChildProcesses children;
  private List<Replica> replicas;

  @BeforeEach
  void createTheTable() throws Exception {
    children = new ChildProcesses(directory);
    postgres = PostgresServer.begin();
    database = DriverManager.getConnection(postgres.url());
    try (Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE tick (position bigserial, due timestamptz)");
    }
  }

  @AfterEach
  void stop() throws Exception {
    children.close();
    database.close();
    postgres.stop();
  }

  /** Between them, the three languages meet every fault at every point. */
  @ParameterizedTest
  @EnumSource
  void eachInstantCommitsOnce(ClientPackage client) throws Exception {
    client.install(directory);
    Path source = ClientPrograms.APPS.resolve("installed/worker." + client.extension);
    List<String> command = client.compile(directory, Files.readString(source));
    replicas = List.of(new Replica("first", command), new Replica("second", command));
    awaitCommits();

    Replica victim = replicas.getFirst();
    for (int i = 0; i < FAULTS.size(); i++) {
      victim = holdAt(POINTS.get((i + client.ordinal()) % POINTS.size()));
      FAULTS.get(i).inject().accept(victim);
      awaitCommits();
      Files.delete(directory.resolve(victim.name));
      FAULTS.get(i).heal().accept(victim);
    }
    // Only the application whose agent has restarted is left, so it must have registered again.
    replicas.get(1 - replicas.indexOf(victim)).app.crash();
    awaitCommits();

    List<Long> ticks = ticks();
    assertThat(ticks)
        .isEqualTo(
            Stream.iterate(ticks.getFirst(), it -> it + PERIOD_MILLIS)
                .limit(ticks.size())
                .toList());
    assertThat(column("SELECT max(position) - count(*) FROM tick").getFirst())
        .as("writes that the faults rolled back")
        .isGreaterThanOrEqualTo(2);
    assertThat(
            column(
                "SELECT run FROM incumbent_job WHERE run > 0 AND (state = 'succeeded')"
                    + " <> (to_timestamp(scheduled_for / 1000) IN (SELECT due FROM tick))"))
        .as("runs whose record and writes disagree")
        .isEmpty();
  }

  private Replica holdAt(String point) throws Exception {
    Path request = Files.createFile(directory.resolve(point));
    Await.until(() -> "a run reaches '" + point + "': " + logs(), () -> Files.notExists(request));
    return replicas.stream()
        .filter(it -> Files.exists(directory.resolve(it.name)))
        .findAny()
        .orElseThrow();
  }

  private void awaitCommits() throws Exception {
    int before = ticks().size();
    Await.until(() -> "two more runs commit: " + logs(), () -> ticks().size() >= before + 2);
  }

  private List<String> logs() {
    return replicas.stream()
        .map(it -> children.lastWords(it.name) + contentOf(it.agent.log().toFile()))
        .toList();
  }

  private List<Long> ticks() throws Exception {
    return column("SELECT (extract(epoch FROM due) * 1000)::bigint FROM tick ORDER BY position");
  }

  private List<Long> column(String query) throws Exception {
    try (Statement sql = database.createStatement();
        ResultSet rows = sql.executeQuery(query)) {
      List<Long> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getLong(1));
      }
      return values;
    }
  }

  private final class Replica {
    final String name;
    final List<String> command;
    final int port = Ports.free();
    AgentProcess agent;
    ChildProcess app;

    Replica(String name, List<String> command) {
      this.name = name;
      this.command = command;
      startAgent();
      startApp();
    }

    void startAgent() {
      String url = postgres.url();
      agent =
          AgentProcess.start(
              children,
              port,
              "--coordinator=" + url,
              "--fence=db=" + url,
              "--ttl=3s",
              "--grace=0s");
    }

    void startApp() {
      List<String> all = new ArrayList<>(List.of("env", "-C", directory.toString()));
      all.addAll(List.of("PGHOST=127.0.0.1", "PGPORT=" + postgres.port(), "PGSSLMODE=disable"));
      all.addAll(
          List.of("PGUSER=postgres", "PGDATABASE=postgres", "INCUMBENT_AGENT=" + agent.url()));
      all.addAll(command);
      all.add(name);
      app = children.start(all, name, _ -> {});
    }
  }
}
