package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A named lock and {@code run --wait} as processes, with one PostgreSQL fence (K-2). */
@Tag("postgresql")
@Timeout(300)
@ExtendWith(ClassArchive.class)
final class NamedLockRunTest {
  private static final String HOLD = "echo HOLDS $INCUMBENT_TOKEN.; exec sleep 600";

  @TempDir Path directory;
  private final List<AutoCloseable> started = new ArrayList<>();
  private PostgresServer server;
  private String coordinator;

  /** Holds the lock until its standard input ends. Arguments: the coordinator and the database. */
  static final class Holder {
    public static void main(String[] arguments) throws Exception {
      FencedDataSource database =
          FencedDataSource.of(DriverDataSource.of(arguments[1], Optional.empty(), Map.of()));
      ClientConfig config = ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(10));
      try (Incumbent incumbent = Incumbent.connect(arguments[0], config)) {
        Locks.builder(incumbent, "report")
            .fencedBy(database.fence())
            .buildNamed()
            .call(
                Duration.ofMinutes(2),
                lock -> {
                  System.out.println("HOLDS " + lock.token() + ".");
                  return System.in.read();
                });
      }
    }
  }

  @BeforeEach
  void startServer() throws Exception {
    server = PostgresServer.begin(List.of());
    coordinator = server.url();
  }

  @AfterEach
  void stop() throws Exception {
    for (int i = started.size() - 1; i >= 0; i--) {
      started.get(i).close();
    }
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachWaitsForTheOtherAndTakesOverAfterItsCrash(boolean builtIn) throws Exception {
    if (builtIn) {
      startCluster();
    }
    createFence();
    RunProcess java = lock();
    long first = awaitToken(java);

    RunProcess run = run("#name=database");
    awaitWaiter(run);
    java.signal("KILL");
    long second = awaitToken(run);
    assertThat(fenceToken()).isEqualTo(second).isGreaterThan(first);

    java = lock();
    awaitWaiter(java);
    run.signal("KILL");
    long third = awaitToken(java);
    assertThat(fenceToken()).isEqualTo(third).isGreaterThan(second);

    java.signal("KILL");
    Await.until(() -> !command("list").out().contains("led by"));
    assertThat(command("list").out()).startsWith("report ").contains("; lock: ok");
  }

  @Test
  void runDoesNotFollowACrashedHolderWhoseFenceHasAnotherName() throws Exception {
    createFence();
    RunProcess java = lock();
    awaitToken(java);
    java.signal("KILL");

    RunProcess run = run("");

    Await.until(() -> command("list").out().contains("BLOCKED"));
    assertThat(command("list").out()).contains("database");
    assertThat(run.text()).doesNotContain("HOLDS");
  }

  private void startCluster() throws Exception {
    List<Integer> ports = Ports.free(2);
    Node node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.get(0), directory.resolve("node"))
                .raftPort(ports.get(1))
                .bootstrap(true)
                .build());
    started.add(node);
    assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
    coordinator = node.uri();
  }

  private void createFence() {
    CommandLineRun created =
        command(
            "fence", "create", "--election", "report", "--scope", "report", "--url", server.url());
    assertThat(created.exitCode()).as(created.err()).isEqualTo(ExitCode.DONE);
  }

  private RunProcess lock() throws IOException {
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.set(line.size() - 1, Holder.class.getName());
    line.addAll(List.of(coordinator, server.url()));
    Path said = directory.resolve("said-" + started.size());
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    return keep(new RunProcess(builder.redirectOutput(said.toFile()).start(), said));
  }

  private RunProcess run(String fenceOptions) throws IOException {
    String options = "run report --wait 2m --ttl 10s --coordinator %s --fence %s%s -- sh -c";
    List<String> line =
        new ArrayList<>(
            List.of(options.formatted(coordinator, server.url(), fenceOptions).split(" ")));
    line.add(HOLD);
    Path said = directory.resolve("said-" + started.size());
    return keep(RunProcess.start(said, line.toArray(String[]::new)));
  }

  private RunProcess keep(RunProcess process) {
    started.add(process);
    return process;
  }

  private void awaitWaiter(RunProcess waiter) throws IOException {
    Await.until(() -> command("list").out().contains(" 1 waiting"));
    assertThat(waiter.text()).doesNotContain("HOLDS");
  }

  private static long awaitToken(RunProcess holder) throws IOException {
    holder.awaitSaid("HOLDS ");
    Matcher token = Pattern.compile("HOLDS (\\d+)\\.").matcher(holder.text());
    assertThat(token.find()).as(holder.text()).isTrue();
    return Long.parseLong(token.group(1));
  }

  private long fenceToken() throws Exception {
    try (Connection connection = DriverManager.getConnection(server.url());
        ResultSet rows =
            connection
                .createStatement()
                .executeQuery("SELECT token FROM incumbent_fence WHERE scope = 'report'")) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private CommandLineRun command(String... words) {
    return CommandLineRun.at(coordinator, words);
  }
}
