package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spi.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * The harness: runs the processes of one scenario through phases, and finds what grows.
 *
 * <p>A phase is idle, or repeats a cycle. Its first interval is the warm-up. Every interval ends
 * with a point, at which all processes and stores are measured, until {@link Growth} has a verdict.
 * That takes three intervals, or up to fifteen while something rises. An interval of cycles has a
 * fixed number of them, so a busy machine only takes longer.
 *
 * <p>It misses what does not grow in every interval, such as a log line once a minute, or an array
 * that doubles. A longer interval finds those.
 *
 * <p>Each phase prints a table of slopes. The tables and the logs stay in {@code target/soak}.
 *
 * <ul>
 *   <li>{@code ./verify -pl testing/soak -am -Dtest=RunSoakTest} runs one scenario.
 *   <li>{@code -Dsoak.interval=PT10M} makes every interval last at least that long.
 *   <li>{@code -Dsoak.jar=FILE} measures another build of the command line.
 * </ul>
 */
final class Soak implements AutoCloseable {
  /** Survives a busy machine, and is still renewed six times in an idle interval. */
  static final Duration TTL = Duration.ofSeconds(15);

  static final String TTL_OPTION = TTL.toSeconds() + "s";

  /** For the clients of the test itself. */
  static final ClientConfig CLIENT = ClientConfig.of("test").withTtl(Duration.ofMinutes(1));

  /** A limit for JUnit that no {@code soak.interval} reaches. Every wait has its own. */
  static final int TIMEOUT_DAYS = 30;

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(18);

  /** Unused threads and connections end after a minute, and that fall would hide a slow leak. */
  private static final Duration IDLE_WARM_UP = Duration.ofSeconds(52);

  private static final Duration MIN_INTERVAL =
      Duration.parse(System.getProperty("soak.interval", "PT0S"));
  private static final Path JAR =
      Path.of(System.getProperty("soak.jar", "../../apps/cli/target/incumbent.jar"));

  /** One repetition, which leaves the processes as it found them. */
  interface Cycle {
    /** The number is unique within the scenario. */
    void run(long number) throws Exception;
  }

  private final String scenario;
  private final Path directory;
  private final List<Callable<Map<Measure, Long>>> sources = new ArrayList<>();
  private final Deque<Subject> subjects = new ArrayDeque<>();
  private final List<String> leaks = new ArrayList<>();
  private final List<Bound> allowed = new ArrayList<>();
  private long nextCycle;

  Soak(String scenario) throws IOException {
    this.scenario = scenario;
    this.directory = Path.of("target", "soak", scenario).toAbsolutePath();
    FileSystemUtils.deleteRecursively(directory);
    Files.createDirectories(directory);
  }

  /** A file that counts as no process's stored bytes. */
  Path file(String name) {
    return directory.resolve(name);
  }

  /** Starts the command line. The words are split at spaces, and the arguments are not. */
  Subject incumbent(String name, String words, String... arguments) throws IOException {
    assertThat(JAR).as("packed by ./verify and `mvn package`").isRegularFile();
    List<String> command = java(name, "-jar", JAR.toAbsolutePath().toString());
    command.addAll(List.of(words.split(" ")));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("INCUMBENT_ALLOW_ALL_USERS", "true"); // The test sends no token.
    return start(name, builder, false);
  }

  /** Starts an interactive program of this module. */
  Subject program(String name, Class<?> main, String... arguments) throws IOException {
    List<String> command = java(name, "-cp", System.getProperty("java.class.path"), main.getName());
    command.addAll(List.of(arguments));
    return start(name, new ProcessBuilder(command), true);
  }

  private List<String> java(String name, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx384m"));
    // Otherwise a histogram counts softly reachable objects, and dead space as arrays.
    command.addAll(List.of("-XX:SoftRefLRUPolicyMSPerMB=0", "-XX:MarkSweepAlwaysCompactCount=1"));
    command.add("-Djava.io.tmpdir=" + file(name));
    command.addAll(List.of(arguments));
    return command;
  }

  Subject start(String name, ProcessBuilder command, boolean interactive) throws IOException {
    Subject subject = new Subject(name, file(name), command, interactive);
    subjects.push(subject);
    measure(subject::read);
    return subject;
  }

  /** Adds values to every point. */
  void measure(Callable<Map<Measure, Long>> source) {
    sources.add(source);
  }

  /** Applies these bounds to every later phase that has cycles. */
  void allow(List<Bound> bounds) {
    allowed.addAll(bounds);
  }

  /** The warm-up is {@link #IDLE_WARM_UP} longer than an interval. */
  void idle(Bound... bounds) throws Exception {
    Thread.sleep(IDLE_WARM_UP.toMillis());
    idle(IDLE_INTERVAL, bounds);
  }

  void idle(Duration interval, Bound... bounds) throws Exception {
    long millis = Math.max(interval.toMillis(), MIN_INTERVAL.toMillis());
    phase(
        "idle",
        () -> {
          Thread.sleep(millis);
          return 0L;
        },
        bounds);
  }

  void repeat(String name, int perInterval, Cycle cycle, Bound... bounds) throws Exception {
    phase(
        name,
        () -> {
          long startNanos = System.nanoTime();
          long cycles = 0;
          for (; cycles < perInterval || since(startNanos).compareTo(MIN_INTERVAL) < 0; cycles++) {
            cycle.run(nextCycle++);
          }
          return cycles;
        },
        Stream.concat(allowed.stream(), Stream.of(bounds)).toArray(Bound[]::new));
  }

  /** The interval returns its number of cycles. */
  private void phase(String name, Callable<Long> interval, Bound... bounds) throws Exception {
    Growth growth = new Growth(List.of(bounds));
    long startNanos = System.nanoTime();
    long cycles = interval.call();
    // This collection frees what awaits a cleaner, which would raise the first point.
    read();
    growth.add(new Point(since(startNanos), cycles, read()));
    while (growth.needsPoint()) {
      cycles += interval.call();
      growth.add(new Point(since(startNanos), cycles, read()));
    }
    String table =
        "== %s, %s: %d s, %d cycles%n%s%n"
            .formatted(scenario, name, since(startNanos).toSeconds(), cycles, growth.table());
    System.out.print(table);
    Files.writeString(
        file("slopes.txt"), table, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    growth.leaks().forEach(it -> leaks.add(name + ", " + it));
  }

  private Map<Measure, Long> read() throws Exception {
    Map<Measure, Long> values = new HashMap<>();
    for (Callable<Map<Measure, Long>> source : sources) {
      values.putAll(source.call());
    }
    return values;
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** What has grown without a bound, each as {@code PHASE, MEASURE}. */
  List<String> leaks() {
    return List.copyOf(leaks);
  }

  void assertNoGrowth() {
    assertThat(leaks).as("growth without a bound; see " + file("slopes.txt")).isEmpty();
  }

  @Override
  public void close() {
    subjects.forEach(Subject::close);
  }
}
