package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A job that the schedulers of twenty hosts start within ten seconds; a server is restarted. */
@Tag("cli")
@Tag("long")
@Timeout(900)
@Isolated("it takes the whole machine")
final class TwentyHostsTest {
  private static final int HOSTS = 20;
  private static final long BETWEEN_STARTS_NANOS = TimeUnit.SECONDS.toNanos(10) / HOSTS;
  private static final long PATIENCE_SECONDS = 300;
  private static final List<String> OUTAGE =
      List.of(
          "incumbent: no coordinator is available: ",
          "incumbent: the coordinator is available again");
  private static final String JOB = "echo $INCUMBENT_CANDIDATE >>runs; sleep 15";

  private static String archived;

  @TempDir Path folder;

  @BeforeAll
  static void archiveClasses() throws Exception {
    archived = RunnableJar.archived();
  }

  /** Where the election is held. */
  enum Place {
    CLUSTER,
    SQLITE,
    POSTGRESQL,
    ETCD;

    StoreServer begin(Path folder) throws Exception {
      return switch (this) {
        case CLUSTER -> ThreeServers.begin(folder);
        case SQLITE -> new SqliteFile(folder.resolve("elections.db"));
        case POSTGRESQL -> PostgresServer.begin();
        case ETCD -> EtcdServer.begin();
      };
    }
  }

  /** A server that there is not: nothing restarts. */
  private record SqliteFile(Path file) implements StoreServer {
    @Override
    public int port() {
      return 0;
    }

    @Override
    public String url(int port) {
      return "jdbc:sqlite:" + file;
    }

    @Override
    public void stop() {}

    @Override
    public void start() {}
  }

  /** One {@code run}, as a host's scheduler starts it. */
  private record Host(String name, Process process, Path log) {}

  @ParameterizedTest
  @EnumSource
  void oneRunsTheJobAndNineteenPrintOneLine(Place place) throws Exception {
    StoreServer server = place.begin(folder);
    List<Host> hosts = new ArrayList<>();
    try {
      long startNanos = System.nanoTime();
      for (int i = 0; i < HOSTS; i++) {
        long dueNanos = startNanos + i * BETWEEN_STARTS_NANOS;
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        hosts.add(start("host-" + i, server.url()));
        if (i == HOSTS / 2) {
          server.restart();
        }
      }
      for (Host host : hosts) {
        boolean ended = host.process().waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(ended)
            .as("%s ended; it said %s", host.name(), Files.readAllLines(host.log()))
            .isTrue();
      }
    } finally {
      hosts.forEach(host -> host.process().destroyForcibly());
      server.stop();
    }
    List<String> runs = Files.readAllLines(folder.resolve("runs"));
    assertThat(runs).hasSize(1);
    assertThat(hosts)
        .allSatisfy(host -> assertSaidLittle(host, host.name().equals(runs.getFirst())));
  }

  private Host start(String name, String uri) throws IOException {
    Path log = folder.resolve(name + ".log");
    List<String> run = List.of("run", "backup", "--every=1h", "--as=" + name, "--coordinator", uri);
    List<String> line = new ArrayList<>(RunnableJar.line(List.of(archived), run));
    line.addAll(List.of("--", "sh", "-c", JOB));
    ProcessBuilder builder = new ProcessBuilder(line).directory(folder.toFile());
    return new Host(
        name, builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /**
   * Who ran it says when it began, how the command ended, and that the leadership is over. On a
   * busy machine a restart takes longer than goes unsaid: an outage is no line too many then.
   */
  private static void assertSaidLittle(Host host, boolean ran) throws IOException {
    List<String> said =
        Files.readAllLines(host.log()).stream()
            .filter(line -> OUTAGE.stream().noneMatch(line::startsWith))
            .toList();
    assertThat(host.process().exitValue()).as("%s said %s", host.name(), said).isZero();
    assertThat(said)
        .as(host.name())
        .hasSize(ran ? 3 : 1)
        .allMatch(line -> line.startsWith("incumbent: "));
  }
}
