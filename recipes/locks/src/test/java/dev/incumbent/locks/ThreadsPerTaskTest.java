package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A thread that the JDK creates for one task inherits its creator's work (S-3). */
class ThreadsPerTaskTest extends LockFixture {
  private static final String WRITE = "INSERT INTO entry VALUES (1)";

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CompletableFuture<Boolean> proceed = new CompletableFuture<>();
  private final CompletableFuture<Throwable> outcome = new CompletableFuture<>();
  private FencedDataSource database;
  private Candidacy candidacy;
  private Leadership leadership;

  /** Each runs a task on another thread, and waits for it. */
  enum Way {
    VIRTUAL_THREAD_PER_TASK,
    OWN_THREAD_FACTORY,
    MAP_CONCURRENT,
    STRUCTURED_TASK_SCOPE,
    NESTED;

    Throwable run(Runnable task) throws Exception {
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      Runnable catching = () -> thrown.complete(catchThrowable(task::run));
      switch (this) {
        case VIRTUAL_THREAD_PER_TASK -> runOn(Thread.ofVirtual().factory(), catching);
        case OWN_THREAD_FACTORY -> runOn(it -> new Thread(it, "import"), catching);
        case MAP_CONCURRENT -> mapConcurrently(catching);
        case STRUCTURED_TASK_SCOPE -> fork(catching);
        case NESTED -> runOn(Thread.ofVirtual().factory(), () -> mapConcurrently(catching));
      }
      return Await.answer(thrown);
    }

    private static void runOn(ThreadFactory factory, Runnable task) {
      try (ExecutorService executor = Executors.newThreadPerTaskExecutor(factory)) {
        var _ = executor.submit(task);
      }
    }

    private static void mapConcurrently(Runnable task) {
      Stream.of(task)
          .gather(
              Gatherers.mapConcurrent(
                  2,
                  it -> {
                    it.run();
                    return it;
                  }))
          .forEach(_ -> {});
    }

    /** By reflection, because it is a preview API. */
    private static void fork(Runnable task) throws Exception {
      Class<?> type = Class.forName("java.util.concurrent.StructuredTaskScope");
      try (var scope = (AutoCloseable) type.getMethod("open").invoke(null)) {
        type.getMethod("fork", Runnable.class).invoke(scope, task);
        type.getMethod("join").invoke(scope);
      }
    }
  }

  @BeforeEach
  void lead() throws SQLException {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    database = FencedDataSource.of(h2);
    database.create();
    execute("CREATE TABLE entry (id INT)");
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    candidacy = replica.lead("poller", options, it -> it.stopSignal().await());
    leadership = coordinator.awaitLeadership("poller");
  }

  @AfterEach
  void endThreads() {
    proceed.complete(true);
    threads.close();
  }

  @ParameterizedTest
  @EnumSource
  void s3_storesALeadersWriteAndRejectsAReplacedLeaders(Way way) throws Exception {
    assertThat(asLeader(() -> way.run(this::write))).isNull();
    Lineage ofTask = leadership.call(Lineage::capture);

    pause("poller");

    assertThat(asLeader(() -> way.run(this::write))).isInstanceOf(StaleTokenException.class);
    try (var _ = ofTask.enter()) {
      assertThat(way.run(this::write)).isInstanceOf(LeadershipLostException.class);
    }
    try (var _ = CurrentLeadership.propagate(leadership)) {
      assertThat(way.run(this::write)).isInstanceOf(LeadershipLostException.class);
    }
    assertThat(way.run(this::write)).as("without a leadership").isNull();
  }

  @Test
  void s3_rejectsAQueryToo() throws Exception {
    lose();

    assertThat(asLeader(() -> Way.MAP_CONCURRENT.run(() -> execute("SELECT * FROM entry"))))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageContaining("'poller'");
  }

  @Test
  void theWorkAndTheThreadCanOptOut() throws Exception {
    lose();
    Way way = Way.VIRTUAL_THREAD_PER_TASK;

    assertThat(asLeader(() -> FencedDataSource.withoutFence(() -> way.run(this::write)))).isNull();
    assertThat(asLeader(() -> way.run(() -> CurrentLeadership.runDetached(this::write)))).isNull();
  }

  @Test
  void aThreadOutlivesACallThatEndsWithinItsLease() throws Exception {
    asLeader(() -> startLateWrite(threads));
    candidacy.close();

    assertThat(finishLateWrite()).isNull();
  }

  @Test
  void s3_rejectsAThreadThatOutlivesALostCall() throws Exception {
    asLeader(() -> startLateWrite(threads) && lose());

    assertThat(finishLateWrite()).isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void s3_theEndOfAnInnerCallDoesNotDetachAThreadFromTheOuterOne() throws Exception {
    Locks orders = Locks.builder(replica, "orders").fencedBy(database.fence()).sweep(false).build();

    Throwable thrown =
        asLeader(() -> {
          asLeader(() -> orders.call(1, LONG, _ -> startLateWrite(threads)));
          lose();
          return finishLateWrite();
        });

    assertThat(thrown).isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void s3_aWrappedExecutorKeepsItsLeadershipForADetachedThread() throws Exception {
    Executor wrapped = asLeader(() -> CurrentLeadership.wrap((Executor) Runnable::run));
    asLeader(() -> startLateWrite(task -> threads.execute(() -> wrapped.execute(task))));
    lose();

    assertThat(finishLateWrite()).isInstanceOf(LeadershipLostException.class);
  }

  /** Such a thread may later serve requests. */
  @ParameterizedTest
  @ValueSource(strings = {"virtual pool", "pool of a thread", "bare", "bare virtual"})
  void anotherThreadOfALostCallInheritsNothing(String kind) throws Exception {
    try (ExecutorService pool = Executors.newFixedThreadPool(1, Thread.ofVirtual().factory())) {
      Executor executor =
          switch (kind) {
            case "virtual pool" -> pool;
            case "pool of a thread" ->
                task -> CompletableFuture.runAsync(() -> pool.execute(task), threads).join();
            case "bare" -> task -> new Thread(task).start();
            default -> Thread::startVirtualThread;
          };
      asLeader(() -> startLateWrite(executor) && lose());

      assertThat(finishLateWrite()).isNull();
    }
  }

  private boolean startLateWrite(Executor executor) {
    executor.execute(() -> {
      proceed.join();
      outcome.complete(catchThrowable(this::write));
    });
    return true;
  }

  private Throwable finishLateWrite() throws Exception {
    proceed.complete(true);
    return Await.answer(outcome);
  }

  private boolean lose() {
    leadership.giveUp("planted");
    Await.until(() -> leadership.remaining().isZero());
    return true;
  }

  private <T> T asLeader(Callable<T> work) throws Exception {
    return CurrentLeadership.call(leadership, work);
  }

  private void write() {
    execute(WRITE);
  }

  private void execute(String sql) {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
