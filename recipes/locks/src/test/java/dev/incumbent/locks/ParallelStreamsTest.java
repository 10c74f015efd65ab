package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The elements of a parallel stream that run on a pool's threads (S-3). The work and the unrelated
 * request run in one pool, whose size does not depend on the machine as the common pool's does.
 */
@Isolated("one test uses the common pool")
@Tag("client")
@Tag("ci")
class ParallelStreamsTest extends LockFixture {
  private final ForkJoinPool pool = new ForkJoinPool(8);
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private FencedDataSource database;
  private Candidacy candidacy;
  private Leadership leadership;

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
  void endStreams() {
    end.complete(true);
    pool.shutdown();
  }

  @ParameterizedTest
  @ValueSource(strings = {"forEach", "toList", "collect", "anyMatch", "sorted"})
  void s3_rejectsAnElementOfAReplacedLeaderInTheCommonPool(String operation) throws Exception {
    Function<Stream<Boolean>, Object> terminal =
        switch (operation) {
          case "toList" -> Stream::toList;
          case "collect" -> it -> it.collect(Collectors.toSet());
          case "anyMatch" -> it -> it.anyMatch(each -> !each);
          case "sorted" -> it -> it.sorted().iterator().next();
          default -> ParallelStreamsTest::forEach;
        };
    Pair stream = new Pair(() -> true, this::write);
    Call<Object> work = start(() -> asLeader(() -> terminal.apply(stream.elements())));
    stream.awaitStart();
    pause("poller");
    stream.own.complete(true);
    Await.until(() -> work.thread().getState() == Thread.State.WAITING);

    assertThat(stream.finishOther())
        .isInstanceOf(IncumbentException.class)
        .hasMessageContainingAll("parallel stream", "'poller'");
    assertThat(count()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_rejectsAnElementThatOutlastsItsRejectedStream(boolean isCaught) throws Exception {
    Pair stream = new Pair(this::write, this::write);
    CompletableFuture<Throwable> left = new CompletableFuture<>();
    Callable<Object> catching = () -> left.complete(catchThrowable(stream::run)) && end.join();
    var work = pool.submit(() -> asLeader(isCaught ? catching : stream::run));
    stream.awaitStart();
    pause("poller");
    stream.own.complete(true);
    Await.until(() -> left.isDone() || work.isDone());

    assertThat(stream.finishOther()).isInstanceOf(IncumbentException.class);
    assertThat(count()).isZero();
  }

  @Test
  void lostWorkRejectsNothingOnceThePoolHasBeenQuiescent() throws Exception {
    s3_rejectsAnElementThatOutlastsItsRejectedStream(false);

    Await.until(() -> pool.isQuiescent() && unrelatedWrite() == null);
  }

  @Test
  void lostWorkThatHangsElsewhereRejectsNothing() throws Exception {
    CompletableFuture<Boolean> hangs = new CompletableFuture<>();
    Callable<Boolean> work =
        () -> Stream.of(1, 2).parallel().allMatch(_ -> true) && hangs.complete(true) && end.join();
    var _ = pool.submit(() -> asLeader(work));
    Await.answer(hangs);
    leadership.giveUp("planted");

    assertThat(unrelatedWrite()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_aFormerLeadersTaskInAStreamCountsUnlessItIsPeriodic(boolean isPeriodic) throws Exception {
    Pair stream = new Pair(() -> true, this::write);
    Runnable task = asLeader(Lineage::capture).bindScheduled(stream::run, isPeriodic);
    candidacy.close();
    Await.until(() -> leadership.remaining().isZero());
    pool.execute(task);
    stream.awaitStart();

    assertThat(unrelatedWrite() == null).isEqualTo(isPeriodic);
    stream.own.complete(true);
    stream.finishOther();
  }

  @Test
  void lostWorkInsideAnElementRejectsNothing() throws Exception {
    CompletableFuture<Boolean> hangs = new CompletableFuture<>();
    Pair stream = new Pair(() -> true, () -> asLeader(() -> hangs.complete(true) && end.join()));
    var _ = pool.submit(stream::run);
    stream.other.complete(true);
    Await.answer(hangs);
    leadership.giveUp("planted");

    assertThat(unrelatedWrite()).isNull();
    stream.own.complete(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWorkCanOptOut(boolean isDetached) throws Exception {
    Pair stream = new Pair(() -> true, this::write);
    Callable<Object> detached =
        () -> {
          CurrentLeadership.runDetached(stream::run);
          return true;
        };
    Callable<Object> unfenced = () -> FencedDataSource.withoutFence(stream::run);
    var _ = pool.submit(() -> asLeader(isDetached ? detached : unfenced));
    stream.awaitStart();
    leadership.giveUp("planted");

    assertThat(stream.finishOther()).isNull();
    stream.own.complete(true);
  }

  @Test
  void aRequestsTransactionOutlastsTheHandOverOfWorkThatWasInAStream() throws Exception {
    Pair leaders = new Pair(() -> true, this::write);
    var work = pool.submit(() -> asLeader(leaders::run));
    leaders.awaitStart();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    Pair requests = new Pair(() -> true, () -> inTransaction(written));
    var _ = pool.submit(requests::run);
    requests.awaitStart();
    requests.other.complete(true);
    Await.answer(written);

    assertThat(leaders.finishOther()).isNull();
    leaders.own.complete(true);
    work.get();
    candidacy.close();
    end.complete(true);

    assertThat(requests.finishOther()).isNull();
    assertThat(count()).isEqualTo(2);
    requests.own.complete(true);
  }

  @Test
  void s3_aHandOverAwaitsTheElementsOfAStreamThatHasThrown() throws Exception {
    Pair stream = new Pair(() -> Integer.parseInt("planted"), this::write);
    var work = pool.submit(() -> asLeader(stream::run));
    stream.awaitStart();
    stream.own.complete(true);
    Await.until(work::isDone);
    Call<Boolean> closed =
        start(() -> {
          candidacy.close();
          return true;
        });

    assertThat(closed.result()).failsWithin(SHORT);
    assertThat(stream.finishOther()).isNull();
    assertThat(closed.result()).succeedsWithin(Duration.ofSeconds(15));
  }

  @Test
  void aStreamThatHasThrownWithAValidLeaseRejectsNothing() throws Exception {
    Pair stream = new Pair(() -> Integer.parseInt("planted"), this::write);
    var work = pool.submit(() -> asLeader(stream::run));
    stream.awaitStart();
    stream.own.complete(true);
    Await.until(work::isDone);
    coordinator.revoke("poller");
    Await.until(() -> leadership.remaining().isZero());

    assertThat(unrelatedWrite()).isNull();
    stream.finishOther();
  }

  @Test
  void requestsLoseNoWriteBesideLocksAndHandOvers() throws Exception {
    Locks orders = Locks.builder(replica, "orders").fencedBy(database.fence()).sweep(false).build();
    AtomicBoolean isDone = new AtomicBoolean();
    AtomicInteger writes = new AtomicInteger();
    Callable<Boolean> stream =
        () ->
            IntStream.range(0, 8).parallel().allMatch(_ -> write() && writes.incrementAndGet() > 0);
    var requests =
        pool.submit(() -> {
          while (!isDone.get()) {
            stream.call();
          }
          return true;
        });
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    for (int i = 0; i < 30; i++) {
      pool.submit(() -> orders.call(1, LONG, _ -> stream.call())).get();
      CompletableFuture<Boolean> led = new CompletableFuture<>();
      Candidacy once =
          replica.lead(
              "once", options, it -> led.complete(pool.submit(() -> it.call(stream)).get()));
      Await.answer(once.finished());
      assertThat(led).isCompletedWithValue(true);
    }
    isDone.set(true);

    assertThat(requests.get()).isTrue();
    assertThat(count()).isEqualTo(writes.get());
  }

  /** A stream with one element on its caller's thread and one on another, which each wait. */
  private static final class Pair {
    final CompletableFuture<Boolean> own = new CompletableFuture<>();
    final CompletableFuture<Boolean> other = new CompletableFuture<>();
    private final CompletableFuture<Throwable> outcome = new CompletableFuture<>();
    private final AtomicInteger started = new AtomicInteger();
    private final Callable<?> ownWork;
    private final Callable<?> otherWork;

    Pair(Callable<?> ownWork, Callable<?> otherWork) {
      this.ownWork = ownWork;
      this.otherWork = otherWork;
    }

    Stream<Boolean> elements() {
      Thread caller = Thread.currentThread();
      return List.of(1, 2).parallelStream()
          .map(_ -> {
            started.incrementAndGet();
            awaitStart();
            if (caller.equals(Thread.currentThread())) {
              Await.until(own::isDone);
              return ForkJoinTask.adapt(ownWork).invoke() != null;
            }
            Await.until(other::isDone);
            return outcome.complete(catchThrowable(otherWork::call));
          });
    }

    Object run() {
      return forEach(elements());
    }

    void awaitStart() {
      Await.until(() -> started.get() == 2);
    }

    Throwable finishOther() throws Exception {
      other.complete(true);
      return Await.answer(outcome);
    }
  }

  private static Object forEach(Stream<Boolean> elements) {
    elements.forEach(_ -> {});
    return true;
  }

  private Throwable unrelatedWrite() throws Exception {
    Pair request = new Pair(() -> true, this::write);
    request.own.complete(true);
    var _ = pool.submit(request::run);
    return request.finishOther();
  }

  private <T> T asLeader(Callable<T> work) throws Exception {
    return CurrentLeadership.call(leadership, work);
  }

  private boolean inTransaction(CompletableFuture<Boolean> written) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("INSERT INTO entry VALUES (1)");
      written.complete(true);
      Await.until(end::isDone);
      connection.commit();
      return true;
    }
  }

  private boolean write() {
    return !execute("INSERT INTO entry VALUES (1)");
  }

  private boolean execute(String sql) {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private int count() throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM entry")) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
