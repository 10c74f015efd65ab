package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.Verdict;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two applications with an agent each, which write to a protected table under faults. */
@Tag("languages")
class ClientFaultsTest {
  private static final String LEDGER = "ledger";

  @TempDir Path directory;
  private final List<HistoryEvent> events = new CopyOnWriteArrayList<>();
  private final List<Replica> replicas = new ArrayList<>();
  private PostgresServer postgres;
  private ChildProcesses children;

  @BeforeEach
  void createTheProtectedTable() throws Exception {
    children = new ChildProcesses(directory);
    postgres = PostgresServer.begin();
    try (Connection connection = DriverManager.getConnection(postgres.url());
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE ledger (position bigserial, token bigint, value text)");
    }
    String url = "--url=" + postgres.url();
    incumbent("fence", "create", url, "--scope=ledger", "--election=ledger");
    incumbent("fence", "protect", LEDGER, url, "--election=ledger");
  }

  @AfterEach
  void stop() throws Exception {
    children.close();
    postgres.stop();
  }

  @ParameterizedTest
  @EnumSource
  void noLeadershipsOverlapAndNoStaleWriteIsAccepted(ClientPrograms program) throws Exception {
    start(program, "careful");

    Replica paused = leader();
    paused.app.signal("STOP");
    awaitSuccessorOf(paused);
    paused.app.signal("CONT");
    paused.awaitStopped();

    Replica crashed = leader();
    crashed.app.crash();
    awaitSuccessorOf(crashed);
    crashed.startApp();

    pauseTheLeadersAgent();

    Replica orphan = leader();
    orphan.agent.child().crash();
    awaitSuccessorOf(orphan);
    orphan.awaitStopped();
    orphan.startAgent();

    handOver();

    Replica cutOff = leader();
    postgres.stop();
    cutOff.awaitStopped();
    postgres.start();
    leader();

    Verdict verdict = judge();
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.staleWritesAttempted()).isPositive();
    assertThat(verdict.staleWritesAccepted()).isZero();
    assertThat(Files.readString(children.log(paused.name))).contains("IN002");
  }

  @Test
  void detectsAClientThatIgnoresItsValidity() throws Exception {
    start(ClientPrograms.PYTHON, "careless");
    Replica careless = leader();
    careless.agent.child().signal("STOP");
    awaitSuccessorOf(careless);
    int checks = careless.checks;
    Await.until(() -> careless.checks > checks + 2);

    Verdict verdict = judge();
    assertThat(verdict.rules()).containsExactly("S-2");
    assertThat(verdict.staleWritesAttempted()).isPositive();
    assertThat(verdict.staleWritesAccepted()).isZero();
  }

  private void pauseTheLeadersAgent() {
    Replica leader = leader();
    leader.agent.child().signal("STOP");
    awaitSuccessorOf(leader);
    leader.awaitStopped();
    leader.agent.child().signal("CONT");
  }

  /** A busy machine can end a leadership first, so the request is repeated until one succeeds. */
  private void handOver() {
    Await.until(
        "a hand-over",
        () -> {
          JsonElement shown = JsonParser.parseString(incumbent("show", LEDGER, "--json"));
          for (JsonElement waiting : shown.getAsJsonObject().getAsJsonArray("queue")) {
            String to = waiting.getAsJsonObject().get("candidate").getAsString();
            CommandLineRun.at(postgres.url(), "handover", LEDGER, "--to", to, "--timeout", "5s");
          }
          return incumbent("show", LEDGER, "--json").contains("\"handed-over\"");
        });
  }

  private String incumbent(String... arguments) {
    CommandLineRun run = CommandLineRun.at(postgres.url(), arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private void start(ClientPrograms program, String mode) throws Exception {
    List<String> command = program.install(directory);
    for (String name : List.of("first", "second")) {
      Replica replica = new Replica(name, command, mode);
      replica.startAgent();
      replica.startApp();
      replicas.add(replica);
    }
  }

  /** Waits for the replica with the newest token to make a successful write. */
  private Replica leader() {
    int before = events.size();
    Replica[] found = new Replica[1];
    Await.until(
        () -> "a leader writes: " + logs(),
        () -> {
          found[0] = replicas.get(replicas.get(0).token > replicas.get(1).token ? 0 : 1);
          return found[0].stopped < found[0].token
              && events.stream()
                  .skip(before)
                  .anyMatch(it ->
                      it instanceof HistoryEvent.Write write
                          && write.token() == found[0].token
                          && write.outcome() == Outcome.OK);
        });
    found[0].faulted = found[0].token;
    return found[0];
  }

  private void awaitSuccessorOf(Replica old) {
    Await.until(
        () -> "a successor of " + old.name + ": " + logs(),
        () -> replicas.stream().anyMatch(it -> it != old && it.token > old.token));
  }

  private List<String> logs() {
    return replicas.stream().map(it -> children.lastWords(it.name)).toList();
  }

  private Verdict judge() throws Exception {
    replicas.forEach(it -> it.app.crash());
    replicas.forEach(it -> it.app.onSilence().join());
    try (Connection connection = DriverManager.getConnection(postgres.url());
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery("SELECT position, token, value FROM ledger")) {
      while (rows.next()) {
        events.add(
            new HistoryEvent.Committed(
                LEDGER, LEDGER, rows.getLong(1), rows.getLong(2), rows.getString(3)));
      }
    }
    return Checker.judge(new History(events));
  }

  private final class Replica {
    final String name;
    final List<String> command;
    final String mode;
    final int port = Ports.free();
    AgentProcess agent;
    ChildProcess app;
    long faulted;
    volatile long token;
    volatile long stopped;
    volatile int checks;

    Replica(String name, List<String> command, String mode) {
      this.name = name;
      this.command = command;
      this.mode = mode;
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
      stopped = token;
      Path psql = ServerProgram.INITDB.path().resolveSibling("psql");
      List<String> env =
          List.of("env", "-C", directory.toString(), "PSQL=" + psql, "PGPORT=" + postgres.port());
      List<String> all =
          Stream.of(env, command, List.of(agent.url(), name, mode)).flatMap(List::stream).toList();
      app = children.start(all, name, this::record);
    }

    void awaitStopped() {
      Await.until(() -> name + " stops: " + logs(), () -> stopped >= faulted);
    }

    private synchronized void record(String line) {
      String[] words = line.split(" ", -1);
      long[] numbers = Stream.of(words).skip(1).mapToLong(Long::parseLong).toArray();
      if (words[0].equals("stopped")) {
        stopped = numbers[0];
      } else if (words[0].equals("write")) {
        Outcome outcome = numbers[3] == 0 ? Outcome.OK : Outcome.UNKNOWN;
        String value = name + "-" + numbers[1];
        events.add(
            new HistoryEvent.Write(
                name,
                LEDGER,
                LEDGER,
                numbers[0],
                value,
                numbers[1],
                numbers[2],
                outcome,
                Optional.empty()));
      } else {
        if (numbers[0] != token) {
          events.add(new HistoryEvent.Claimed(name, LEDGER, LEDGER, numbers[0], numbers[1]));
        }
        events.add(new HistoryEvent.Valid(name, LEDGER, numbers[0], true, numbers[1], numbers[2]));
        token = numbers[0];
        checks++;
      }
    }
  }
}
