package dev.incumbent.examples.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three processes of the example over PostgreSQL, whose leader is killed, paused within its
 * transaction and stopped in turn, one a minute.
 *
 * <p>{@code -Dminutes=10} makes it last longer.
 */
@Tag("spring")
@Tag("long")
@Isolated
@Timeout(3_600)
class ReplicasTest {
  private static final int MINUTES = Integer.getInteger("minutes", 4);
  private static final Path FOLDER = Path.of("target", "replicas").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String NO_SUCH_TABLE = "42P01";

  /** Longer than a lease. */
  private static final Duration PAUSE = Duration.ofSeconds(20);

  private final List<Replica> replicas = new ArrayList<>();
  private PostgresServer database;
  private int started;

  private record Replica(Process process, Path log) {
    void signal(String name) throws Exception {
      new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    }

    /** On a busy machine it goes on for a while. */
    void pause() throws Exception {
      signal("STOP");
      Path state = Path.of("/proc", Long.toString(process.pid()), "stat");
      while (!Files.readString(state).contains(") T ")) {
        Thread.sleep(10);
      }
    }

    /** How often it was told so. */
    long refusals() throws IOException {
      try (Stream<String> lines = Files.lines(log)) {
        return lines.filter(it -> it.startsWith(StaleTokenException.class.getName())).count();
      }
    }
  }

  @BeforeEach
  void start() throws Exception {
    Files.createDirectories(FOLDER);
    database = PostgresServer.begin();
    for (int i = 0; i < 3; i++) {
      startReplica();
    }
  }

  @AfterEach
  void stop() throws Exception {
    replicas.forEach(it -> it.process().destroyForcibly());
    if (database != null) {
      database.stop();
    }
  }

  @Test
  void eachMinuteIsReportedAtMostOnceWhateverHappensToTheLeader() throws Exception {
    awaitReport("");
    Instant end = Instant.now().plus(MINUTES, ChronoUnit.MINUTES);
    int paused = 0;
    int refused = 0;
    for (int i = 0; Instant.now().isBefore(end); i++) {
      Replica leader = awaitReport(lastReport());
      switch (i % 3) {
        case 0 -> end(leader, "KILL");
        case 1 -> {
          paused++;
          refused += pauseWithinItsTransaction(leader) ? 1 : 0;
        }
        default -> end(leader, "TERM");
      }
    }

    SortedMap<String, Integer> reports = reports();
    long minutes =
        ChronoUnit.MINUTES.between(
                Instant.parse(reports.firstKey()), Instant.parse(reports.lastKey()))
            + 1;
    System.out.printf(
        "%d minutes, %d reported, %d missed; %d of %d paused leaders refused by name%n",
        minutes, reports.size(), minutes - reports.size(), refused, paused);
    assertThat(reports.values()).containsOnly(1);
    assertThat(refused).isEqualTo(paused);
  }

  private void startReplica() throws IOException {
    Path log = FOLDER.resolve("replica-" + started++ + ".log");
    Files.deleteIfExists(log);
    Process process =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx200m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                SpringJob.class.getName(),
                "--spring.datasource.url=" + database.url())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    replicas.add(new Replica(process, log));
  }

  /** Ends it and starts another. */
  private void end(Replica leader, String signal) throws Exception {
    leader.signal(signal);
    leader.process().waitFor();
    replicas.remove(leader);
    startReplica();
  }

  /**
   * Pauses it after its transaction has passed the fence and before it commits, for longer than its
   * lease.
   *
   * @return whether it was told that its token is stale
   */
  private boolean pauseWithinItsTransaction(Replica leader) throws Exception {
    long before = leader.refusals();
    try (Connection connection = DriverManager.getConnection(database.url());
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("LOCK TABLE report IN EXCLUSIVE MODE");
      while (!isInsertWaiting()) {
        Thread.sleep(100);
      }
      leader.pause();
      connection.rollback();
    }
    Thread.sleep(PAUSE.toMillis());
    leader.signal("CONT");
    Instant end = Instant.now().plus(PATIENCE);
    while (leader.refusals() == before && Instant.now().isBefore(end)) {
      Thread.sleep(100);
    }
    return leader.refusals() > before;
  }

  /** Asked on a connection of its own, because a transaction sees others as they once were. */
  private boolean isInsertWaiting() throws SQLException {
    try (Connection connection = DriverManager.getConnection(database.url());
        Statement statement = connection.createStatement();
        ResultSet waiting =
            statement.executeQuery(
                "SELECT count(*) FROM pg_stat_activity"
                    + " WHERE wait_event_type = 'Lock' AND query LIKE 'INSERT INTO report%'")) {
      return waiting.next() && waiting.getInt(1) > 0;
    }
  }

  /** Waits for a report after the given one: whoever wrote it leads. */
  private Replica awaitReport(String before) throws Exception {
    Instant end = Instant.now().plus(PATIENCE);
    while (Instant.now().isBefore(end)) {
      Optional<Replica> leader = findReporter(before);
      if (leader.isPresent()) {
        return leader.get();
      }
      Thread.sleep(100);
    }
    throw new AssertionError("nobody reports: see " + FOLDER);
  }

  private String lastReport() throws SQLException {
    return reports().lastKey();
  }

  private Optional<Replica> findReporter(String before) throws SQLException {
    try (Connection connection = DriverManager.getConnection(database.url());
        Statement statement = connection.createStatement();
        ResultSet last =
            statement.executeQuery("SELECT told_at, process FROM report ORDER BY told_at DESC")) {
      if (!last.next() || last.getString(1).compareTo(before) <= 0) {
        return Optional.empty();
      }
      long process = last.getLong(2);
      return replicas.stream().filter(it -> it.process().pid() == process).findFirst();
    } catch (SQLException e) {
      if (NO_SUCH_TABLE.equals(e.getSQLState())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** How often each minute was reported. */
  private SortedMap<String, Integer> reports() throws SQLException {
    TreeMap<String, Integer> reports = new TreeMap<>();
    try (Connection connection = DriverManager.getConnection(database.url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT told_at FROM report")) {
      while (rows.next()) {
        reports.merge(rows.getString(1), 1, Integer::sum);
      }
    }
    return reports;
  }
}
