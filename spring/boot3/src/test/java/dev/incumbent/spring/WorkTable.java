package dev.incumbent.spring;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.internal.leader.WorkWatch;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * L-6 as a table: an elected leader does its work, or says why not. The columns are the {@link
 * WorkKind}s, and each row is a subclass named {@code WorkTable…Test}. A row's Javadoc lists the
 * cells that do not apply, and those that no existing mechanism can report.
 *
 * <p>Replicas share the test coordinator and an H2 database, and are closed after each test.
 */
@Tag("spring")
@Tag("ci")
@Isolated
abstract class WorkTable {
  private static final Logger LOG = Logger.getLogger("dev.incumbent");

  final TestCoordinator coordinator = TestCoordinator.start();

  /** Work that hangs joins this. It is completed at the end of the test at the latest. */
  final CompletableFuture<Void> released = new CompletableFuture<>();

  private final String url = Replica.memory("table" + UUID.randomUUID());
  private final List<Replica> replicas = new ArrayList<>();
  private final List<LogRecord> log = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          log.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void captureLog() {
    LOG.addHandler(handler);
  }

  @AfterEach
  void closeReplicas() {
    released.complete(null);
    replicas.forEach(Replica::close);
    coordinator.close();
    LOG.removeHandler(handler);
  }

  /** Starts a replica with one column's work, which runs {@code body}, and with further beans. */
  Replica start(
      String name,
      WorkKind kind,
      Consumer<BeanFactory> body,
      List<Class<?>> beans,
      String... properties) {
    List<Class<?>> all = new ArrayList<>(beans);
    all.add(kind.bean());
    List<String> settings = new ArrayList<>(List.of(properties));
    kind.properties().forEach(it -> addUnlessSet(settings, it));
    return start(name, body, all, settings);
  }

  /** Starts a replica with one column's work, which only counts its calls. */
  Replica start(String name, WorkKind kind, String... properties) {
    return start(name, kind, _ -> {}, List.of(), properties);
  }

  /** Starts a replica with only these beans. They can inject its {@link Work}. */
  Replica start(String name, List<Class<?>> beans, String... properties) {
    return start(name, _ -> {}, beans, List.of(properties));
  }

  Replica start(
      String name, Consumer<BeanFactory> body, List<Class<?>> beans, List<String> properties) {
    List<String> settings = new ArrayList<>(properties);
    addUnlessSet(settings, "incumbent.coordinator=" + coordinator.uri());
    settings.add("spring.boot.enableautoconfiguration=false");
    settings.add("logging.level.dev.incumbent=info");
    Replica replica =
        Replica.start(
            it -> it.getBeanFactory().registerSingleton("work", new Work(body, it, released)),
            Stream.concat(Stream.of(Starter.class), beans.stream()).toList(),
            name,
            url,
            settings.toArray(String[]::new));
    replicas.add(replica);
    return replica;
  }

  private static void addUnlessSet(List<String> settings, String setting) {
    String name = setting.substring(0, setting.indexOf('=') + 1);
    if (settings.stream().noneMatch(it -> it.startsWith(name))) {
      settings.add(setting);
    }
  }

  /** The warnings of all replicas that contain the text. */
  List<String> warnings(String text) {
    return lines(Level.WARNING, text);
  }

  /** The lines of at least that level that contain the text. */
  List<String> lines(Level level, String text) {
    return log.stream()
        .filter(it -> it.getLevel().intValue() >= level.intValue())
        .map(new SimpleFormatter()::formatMessage)
        .filter(it -> it.contains(text))
        .toList();
  }

  void awaitWarning(String text) {
    Await.until(() -> text + " in " + warnings(""), () -> !warnings(text).isEmpty());
  }

  /** Each as {@code KIND NAME: CAUSE}, such as {@code slow work: …}. */
  static List<String> problems(Replica replica) {
    return describe(replica.bean(Incumbent.class).coordinator().problems());
  }

  /** The starter's problems, as they would be if nothing changed for that long. */
  static List<String> problemsAfter(Duration time, Replica replica) {
    WorkWatch watch = replica.bean(LeaderElections.class).watch();
    return describe(watch.problems(System.nanoTime() + time.toNanos()));
  }

  private static List<String> describe(List<WorkProblem> problems) {
    return problems.stream()
        .map(it -> it.kind().label() + " " + it.name() + ": " + it.cause())
        .toList();
  }

  static void awaitProblem(Replica replica, String text) {
    Await.until(
        () -> text + " in " + problems(replica),
        () -> problems(replica).stream().anyMatch(it -> it.contains(text)));
  }

  /** Work that has just lost its leadership counts as abandoned until it has returned. */
  static void awaitNoProblem(Replica replica) {
    Await.until(() -> "no problem, but " + problems(replica), () -> problems(replica).isEmpty());
  }

  static ElectionView view(Replica reader, String election) {
    Elections elections = reader.bean(Incumbent.class).coordinator().elections();
    var read = elections.find(new ElectionName(election), Freshness.LINEARIZABLE).join();
    return read.value().orElseThrow().view();
  }

  static void awaitStandby(Replica reader, String election) {
    Await.until("a standby", () -> !view(reader, election).queue().isEmpty());
  }

  /** Waits until that many further calls of the replica's work have returned or thrown. */
  static void awaitCalls(Replica replica, int count) {
    Work work = replica.bean(Work.class);
    int before = work.calls();
    Await.until(count + " more calls", () -> work.calls() >= before + count);
  }

  /** What a replica's work does. */
  static final class Work {
    private final Consumer<BeanFactory> body;
    private final BeanFactory beans;
    private final CompletableFuture<Void> released;
    private final AtomicInteger calls = new AtomicInteger();
    private volatile boolean hangs;

    Work(Consumer<BeanFactory> body, BeanFactory beans, CompletableFuture<Void> released) {
      this.body = body;
      this.beans = beans;
      this.released = released;
    }

    void run() {
      try {
        body.accept(beans);
      } finally {
        calls.incrementAndGet();
      }
    }

    int calls() {
      return calls.get();
    }

    /** Blocks until {@link WorkTable#released} is completed. */
    void hang() {
      hangs = true;
      released.join();
    }

    void awaitHang() {
      Await.until("the work hangs", () -> hangs);
    }
  }

  /** Only what the table needs, because the tests' whole class path takes seconds to configure. */
  @ImportAutoConfiguration({
    TaskSchedulingAutoConfiguration.class,
    IncumbentAutoConfiguration.class,
    IncumbentShardsAutoConfiguration.class,
    ClusterJobAutoConfiguration.class,
    LeaderLifecycleAutoConfiguration.class
  })
  static class Starter {
    @Bean
    HikariDataSource dataSource(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      pool.setUsername("sa");
      pool.setMinimumIdle(1);
      pool.setMaximumPoolSize(20);
      return pool;
    }
  }
}
