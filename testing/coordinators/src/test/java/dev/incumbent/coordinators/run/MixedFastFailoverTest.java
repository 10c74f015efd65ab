package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-1 on MariaDB beside the last release. */
@Tag("mariadb")
final class MixedFastFailoverTest {
  private static final String REPLICA =
      """
      import dev.incumbent.*;
      import dev.incumbent.fence.jdbc.FencedDataSource;

      class Replica {
        public static void main(String[] arguments) throws Exception {
          var fenced = FencedDataSource.of(new org.mariadb.jdbc.MariaDbDataSource(arguments[0]));
          fenced.create();
          var config = dev.incumbent.spi.ClientConfig.ofThisProcess().withTtl(java.time.Duration.ofSeconds(8));
          var options = LeadOptions.defaults().fencedBy(fenced.fence()).fastFailover();
          Incumbent.connect(arguments[0], config).lead("orders", options, leadership -> {
            System.out.println("leads with " + leadership.token().value());
            leadership.stopSignal().await();
          });
          System.in.read();
        }
      }
      """;

  @TempDir Path directory;
  private final List<Process> replicas = new ArrayList<>();
  private MysqlServer server;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @BeforeEach
  void startServer() throws Exception {
    server = MysqlServer.mariadb();
    Files.writeString(directory.resolve("Replica.java"), REPLICA);
  }

  @AfterEach
  void stop() throws Exception {
    for (Process replica : replicas) {
      replica.destroyForcibly().waitFor();
    }
    server.stop();
  }

  @Test
  void l1_thisVersionAndAReleaseReplaceEachOtherEarly() throws Exception {
    start(ReleasedJar.path());
    awaitLeader(1);
    Await.until("the lock is advertised", () -> record().holderHint("lock").isPresent());
    assertThat(killForSuccessor(1, RunnableJar.JAR)).contains(EndReason.CRASHED);

    Await.until("the lock is advertised", () -> record().holderHint("lock").isPresent());
    assertThat(killForSuccessor(2, ReleasedJar.path())).contains(EndReason.CRASHED);
  }

  /** Returns why the leadership with that token has ended. */
  private Optional<EndReason> killForSuccessor(int token, Path successor) throws Exception {
    start(successor);
    Await.until("the standby waits", () -> record().view().orElseThrow().queue().size() == 1);
    // A renewal later, the standby has probed the lock, if it can.
    for (int i = 0; i < 2; i++) {
      RecordState before = record();
      Await.until("a renewal", () -> !record().holderHint("at").equals(before.holderHint("at")));
    }
    assertThat(record().endOf(new FencingToken(token))).isEmpty();
    replicas.get(token - 1).destroyForcibly();
    awaitLeader(token + 1);
    return record().endOf(new FencingToken(token));
  }

  private void start(Path jar) throws Exception {
    Path driver =
        Path.of(
            org.mariadb.jdbc.Driver.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    replicas.add(
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                jar + File.pathSeparator + driver,
                directory.resolve("Replica.java").toString(),
                server.url())
            .redirectErrorStream(true)
            .redirectOutput(log(replicas.size() + 1).toFile())
            .start());
  }

  private Path log(int replica) {
    return directory.resolve(replica + ".log");
  }

  private void awaitLeader(int token) throws Exception {
    Await.until(
        "replica " + token + " leads",
        () -> {
          String printed = Files.readString(log(token));
          assertThat(replicas.get(token - 1).isAlive()).as(printed).isTrue();
          return printed.contains("leads with " + token);
        });
  }

  private RecordState record() throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT body FROM incumbent_election WHERE election = 'orders'")) {
      row.next();
      return RecordState.decode(new ElectionName("orders"), Bytes.copyOf(row.getBytes(1)));
    }
  }
}
