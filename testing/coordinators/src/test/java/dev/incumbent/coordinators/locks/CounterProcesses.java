package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.locks.CounterProgram.Stall;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Watchdog;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/** Processes of {@link CounterProgram}, what they have reported, and their tables. */
final class CounterProcesses implements AutoCloseable {
  private static final String TABLES =
      """
      CREATE TABLE counter (series text, key int, n bigint, PRIMARY KEY (series, key));
      CREATE TABLE ledger (series text, key int, n bigint, attempt text, token bigint);
      INSERT INTO counter SELECT series, key, 0
        FROM unnest('{fenced,control}'::text[]) series, generate_series(0, %d) key\
      """
          .formatted(CounterProgram.KEYS - 1);

  private record Event(String process, String attempt, String text) {}

  private final Path directory;
  private final String coordinator;
  private final String url;
  private final PGSimpleDataSource database = new PGSimpleDataSource();
  private final Watchdog watchdog = new Watchdog();
  private final List<ChildProcess> started = new ArrayList<>();
  private final Queue<Event> events = new ConcurrentLinkedQueue<>();

  CounterProcesses(Path directory, String coordinator, String url) throws SQLException {
    this.directory = directory;
    this.coordinator = coordinator;
    this.url = url;
    database.setUrl(url);
    FencedDataSource.of(database).create();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLES);
    }
  }

  ChildProcess start(String name) {
    return start(name, System.getProperty("java.class.path"), false);
  }

  ChildProcess start(String name, String classPath, boolean wide) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"));
    command.addAll(List.of("-cp", classPath));
    command.addAll(
        List.of(CounterProgram.class.getName(), coordinator, url, name, String.valueOf(wide)));
    ChildProcess process =
        ChildProcess.start(
            name, command, Map.of(), log(name), watchdog, line -> record(name, line));
    started.add(process);
    return process;
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  private void record(String process, String line) {
    String[] words = line.split(" ", 2);
    events.add(new Event(process, words[0], words[1]));
  }

  /** Has the process lock key 0 and read its counters, and returns the attempt once it stalls. */
  String stall(ChildProcess process, Stall place) throws Exception {
    int before = attempts(process, "stalled").size();
    process.say(place.name());
    await(process, "stalls", () -> attempts(process, "stalled").size() > before);
    return attempts(process, "stalled").get(before);
  }

  /** Sends SIGSTOP, and returns when it has taken effect. */
  void pause(ChildProcess process) {
    process.signal("STOP");
  }

  /** Lets a stalled attempt continue, and returns its events from then on. */
  List<String> resume(ChildProcess process, String attempt) throws Exception {
    process.say("resume");
    process.signal("CONT");
    await(
        process,
        "ends " + attempt,
        () -> eventsOf(attempt).anyMatch(it -> it.matches("returned|threw .*")));
    return eventsOf(attempt).skip(1).toList();
  }

  /** Waits until the process has committed that many more increments. */
  void awaitCommits(ChildProcess process, int count) throws Exception {
    int wanted = attempts(process, "committed").size() + count;
    await(process, "commits", () -> attempts(process, "committed").size() >= wanted);
  }

  private void await(ChildProcess process, String what, Await.Condition condition)
      throws Exception {
    try {
      Await.until(process.name() + " " + what, () -> !process.isAlive() || condition.holds());
      assertThat(process.isAlive()).isTrue();
    } catch (AssertionError e) {
      throw new AssertionError(
          process.name() + " logged: " + Files.readString(log(process.name())), e);
    }
  }

  private Stream<String> eventsOf(String attempt) {
    return events.stream().filter(it -> it.attempt().equals(attempt)).map(Event::text);
  }

  private List<String> attempts(ChildProcess process, String event) {
    return attempts(it -> it.process().equals(process.name()) && it.text().equals(event));
  }

  private List<String> attempts(String eventPrefix) {
    return attempts(it -> it.text().startsWith(eventPrefix));
  }

  private List<String> attempts(Predicate<Event> filter) {
    return events.stream().filter(filter).map(Event::attempt).toList();
  }

  long counter(String series, int key) throws SQLException {
    return number("SELECT n FROM counter WHERE series = '%s' AND key = %d".formatted(series, key));
  }

  /** The committed increments that the counters lack. One statement sees one snapshot. */
  long lostUpdates(String series) throws SQLException {
    return number(
        "SELECT (SELECT count(*) FROM ledger WHERE series = '%1$s') - sum(n) FROM counter WHERE series = '%1$s'"
            .formatted(series));
  }

  /**
   * Kills the processes, and checks the fenced counters. The ledger settles each attempt whose
   * outcome its process did not learn.
   */
  void assertThatNoFencedUpdateIsLost() throws Exception {
    for (ChildProcess process : started) {
      var _ = process.crash();
      Await.answer(process.onSilence());
    }
    assertThat(lostUpdates("fenced")).as("lost updates").isZero();
    assertThat(
            column(
                "SELECT attempt FROM (SELECT *, row_number() OVER w AS place, lag(token) OVER w AS"
                    + " earlier FROM ledger WHERE series = 'fenced' WINDOW w AS (PARTITION BY key"
                    + " ORDER BY n)) l WHERE n <> place OR token <= earlier"))
        .as("increments that repeat or skip a value, or have no larger token than the last")
        .isEmpty();
    List<String> ledger = column("SELECT attempt FROM ledger WHERE series = 'fenced'");
    assertThat(attempts("committed")).as("acknowledged").isNotEmpty().isSubsetOf(ledger);
    assertThat(attempts("rejected")).as("rejected").noneMatch(ledger::contains);
    assertThat(ledger).as("the ledger").doesNotHaveDuplicates().isSubsetOf(attempts("committing"));
    System.out.printf(
        "%d increments, %d of them unacknowledged; %d rejected; the control lost %d%n",
        ledger.size(),
        ledger.size() - attempts("committed").size(),
        attempts("rejected").size(),
        lostUpdates("control"));
  }

  private long number(String query) throws SQLException {
    return Long.parseLong(column(query).getFirst());
  }

  private List<String> column(String query) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  @Override
  public void close() {
    started.forEach(ChildProcess::crash);
    watchdog.close();
  }
}
