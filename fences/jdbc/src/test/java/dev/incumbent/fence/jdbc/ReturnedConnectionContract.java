package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.TestPool.Product;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import jakarta.transaction.Status;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * L-7: the fence leaves alone a connection that its pool has taken back, and ends every other
 * transaction of a former leader. Each test covers all pools together, because the fence waits for
 * 10 s.
 */
@ResourceLock("Atomikos")
@Timeout(240)
abstract class ReturnedConnectionContract {
  /** What happens to the leadership under which the connection was borrowed. */
  enum Work {
    /** It is given up: its statements are cancelled, and its connections aborted. */
    JOB,
    /** Its lease ends. */
    LOCK,
    /** It continues. */
    SERVICE
  }

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  abstract Database database();

  /** The driver's {@code XADataSource}. */
  abstract String xaClass();

  @AfterEach
  final void close() {
    for (AutoCloseable resource : opened) {
      Throwable _ = catchThrowable(resource::close);
    }
    threads.shutdownNow();
  }

  @ParameterizedTest
  @EnumSource
  final void l7_leavesAReturnedConnectionToItsNextUser(Work work) throws Exception {
    List<Leader> leaders = new ArrayList<>();
    List<Future<Integer>> nextUsers = new ArrayList<>();
    CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();
    for (Product product : Product.values()) {
      Leader leader = new Leader(product);
      leader.begin();
      leader.loseConnection();
      leaders.add(leader);
      Connection next = leader.pool.source().getConnection();
      opened.push(next);
      assertThat(database().sessionId(next)).as("%s", product).isEqualTo(leader.session);
      nextUsers.add(threads.submit(() -> keepBusy(next, mayFinish)));
    }

    for (Leader leader : leaders) {
      leader.end(work);
    }
    awaitAnAbort();
    mayFinish.complete(true);

    SoftAssertions all = new SoftAssertions();
    for (int i = 0; i < leaders.size(); i++) {
      Leader leader = leaders.get(i);
      all.assertThat(nextUsers.get(i))
          .as("the next user of %s", leader.product)
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(leader.session);
      all.assertThat(leader.probes).as("probes of %s", leader.product).hasValue(0);
    }
    all.assertAll();
  }

  @ParameterizedTest
  @EnumSource(names = {"JOB", "LOCK"})
  final void l7_endsATransactionThatIsStillOpen(Work work) throws Exception {
    List<Leader> leaders = new ArrayList<>();
    for (Product product : Product.values()) {
      Leader leader = new Leader(product);
      leader.begin();
      leader.suspend();
      leaders.add(leader);
    }

    for (Leader leader : leaders) {
      leader.end(work);
    }

    for (Leader leader : leaders) {
      leader.awaitEndOfSession();
    }
  }

  @Test
  final void l7_leavesTheConnectionOfATransactionThatHasTimedOut() throws Exception {
    Leader leader = new Leader(Product.AGROAL_JTA);
    JtaContract.MANAGER.setTransactionTimeout(5);
    try {
      leader.begin();
    } finally {
      JtaContract.MANAGER.setTransactionTimeout(0);
    }
    Transaction transaction = JtaContract.MANAGER.suspend();
    Await.until(() -> transaction.getStatus() == Status.STATUS_ROLLEDBACK);

    try (Connection next = leader.pool.source().getConnection()) {
      // The former borrower keeps using its handle, so the fence mostly finds it in a call.
      var _ =
          threads.submit(() -> {
            while (!threads.isShutdown()) {
              Throwable closed = catchThrowable(leader.connection::createStatement);
              assertThat(closed).isNotNull();
              Thread.yield();
            }
          });
      leader.end(Work.LOCK);
      awaitAnAbort();

      assertThat(database().sessionId(next)).isEqualTo(leader.session);
    }
  }

  /** A shared handle borrows again when it is used, and then looks open. */
  @Test
  final void l7_leavesTheFormerSessionOfAHandleThatWaitsForAnother() throws Exception {
    Leader leader = new Leader(Product.DBCP_JTA);
    leader.begin();
    leader.loseConnection();

    try (Connection next = leader.pool.source().getConnection()) {
      var _ = threads.submit(leader.connection::getAutoCommit);
      leader.end(Work.LOCK);
      awaitAnAbort();

      assertThat(database().sessionId(next)).isEqualTo(leader.session);
    }
  }

  @Test
  final void l7_endsAnOpenTransactionWhoseHandleIsClosedOrBusy() throws Exception {
    Leader enlisted = new Leader(Product.AGROAL_JTA);
    enlisted.begin();
    enlisted.handle.close();
    enlisted.suspend();

    Leader wrapped = new Leader(Product.AGROAL_JTA_WRAPPED);
    wrapped.begin();
    wrapped.handle.close();
    wrapped.suspend();

    CompletableFuture<Boolean> idle = new CompletableFuture<>();
    opened.push(() -> idle.complete(false));
    Leader busy = new Leader(it -> ConnectionAround.replacing("isClosed", it, _ -> idle.join()));
    busy.begin();

    AtomicBoolean isClosed = new AtomicBoolean();
    Leader blocked =
        new Leader(it -> ConnectionAround.replacing("isClosed", it, _ -> isClosed.get()));
    blocked.begin();
    Future<?> call = threads.submit(() -> sleep(blocked.connection, 200));
    Await.until(() -> isSleeping(blocked.session));
    isClosed.set(true);

    for (Leader leader : List.of(enlisted, wrapped, busy, blocked)) {
      leader.end(Work.LOCK);
    }

    enlisted.awaitEndOfSession();
    wrapped.awaitEndOfSession();
    busy.awaitEndOfSession();
    Await.until("the blocked call has returned", call::isDone);
    assertThatThrownBy(call::get).hasCauseInstanceOf(SQLException.class);
    try {
      database().run(database().endSession(blocked.session));
    } catch (SQLException _) {
      // The server has noticed the closed socket first.
      blocked.awaitEndOfSession();
    }
  }

  @Test
  final void l7_letsACancelledJobUseItsTransaction() throws Exception {
    Leader leader = new Leader(Product.AGROAL_JTA);
    leader.begin();

    leader.tracked.cancelStatements();

    try (Connection same = leader.pool.source().getConnection()) {
      assertThat(database().sessionId(same)).isEqualTo(leader.session);
    }
    leader.connection.close();
    JtaContract.MANAGER.commit();
    assertThat(leader.scene.entries()).containsExactly("written");
    try (Connection next = leader.pool.source().getConnection()) {
      assertThat(database().sessionId(next)).isEqualTo(leader.session);
    }
  }

  /** A shared handle of DBCP would borrow again, and wait for the pool's only connection. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DBCP_JTA")
  final void l7_keepsLateCallsOutOfTheNextUsersTransaction(Product product) throws Exception {
    for (String call : List.of("execute", "commit", "rollback", "autocommit")) {
      Leader leader = new Leader(product);
      leader.begin();
      Statement kept = leader.connection.createStatement();
      leader.loseConnection();
      try (Connection next = leader.pool.source().getConnection()) {
        next.setAutoCommit(false);
        leader.scene.ledger().write(next, "next", 5);

        var unused =
            catchThrowable(() -> {
              switch (call) {
                case "execute" -> kept.execute("SELECT 1");
                case "commit" -> leader.connection.commit();
                case "rollback" -> leader.connection.rollback();
                default -> leader.connection.setAutoCommit(true);
              }
            });
        unused = catchThrowable(leader.connection::close);

        assertThat(leader.scene.entries()).as(call).doesNotContain("next");
        next.commit();
        assertThat(leader.scene.entries()).as(call).contains("next");
      }
      opened.pop().close();
    }
  }

  @Test
  final void l7_leavesTheReturnedConnectionOfAFencedTransaction() throws Exception {
    Leader leader = new Leader(Product.DRUID);
    Scene scene = Scene.claimed(database(), 5);
    JdbcFence fence = JdbcFence.of(leader.recording, scene.scope(), "ledger");
    FencedWriter writer =
        new FencedWriter(Scene.SPACE, new FencingToken(5), Scene.grant(5), () -> leader.lease);
    CompletableFuture<Connection> next = new CompletableFuture<>();
    SqlWork<Boolean> outlastsItsConnection =
        connection -> {
          leader.session = database().sessionId(connection);
          leader.handle.close();
          next.complete(leader.pool.source().getConnection());
          leader.lease = Duration.ZERO;
          assertThat(catchThrowable(this::awaitAnAbort)).isNull();
          assertThat(database().sessionId(next.join())).isEqualTo(leader.session);
          return true;
        };

    assertThatThrownBy(() -> fence.transaction(writer, outlastsItsConnection))
        .isInstanceOf(Exception.class);

    try (Connection connection = next.join()) {
      assertThat(database().sessionId(connection)).isEqualTo(leader.session);
    }
  }

  /** Returns once a fence has aborted a transaction whose lease ends 3 s from now. */
  private void awaitAnAbort() throws Exception {
    Leader later = new Leader(UnaryOperator.identity());
    later.begin();
    boolean _ = sleep(later.connection, 3);
    later.end(Work.LOCK);
    later.awaitEndOfSession();
  }

  /** Always has a statement running, which a cancellation would hit. */
  private int keepBusy(Connection connection, Future<?> mayFinish) throws SQLException {
    while (!mayFinish.isDone() && !threads.isShutdown()) {
      assertThat(sleep(connection, 1)).as("the statement was not cancelled").isTrue();
    }
    return database().sessionId(connection);
  }

  private boolean sleep(Connection connection, int seconds) throws SQLException {
    String query = isPostgres() ? "SELECT 1 FROM pg_sleep(%s)" : "SELECT 1 - SLEEP(%s)";
    return UnnamedStatements.column(connection, query.formatted(seconds)).equals(List.of("1"));
  }

  private boolean isSleeping(int session) throws SQLException {
    return statementsOf(session).stream().anyMatch(it -> it.contains("(200)"));
  }

  /** Empty if the session has ended. */
  private List<String> statementsOf(int session) throws SQLException {
    String query =
        isPostgres()
            ? "SELECT query FROM pg_stat_activity WHERE pid = "
            : "SELECT COALESCE(INFO, '') FROM information_schema.PROCESSLIST WHERE ID = ";
    try (Connection connection = database().dataSource().getConnection()) {
      return UnnamedStatements.column(connection, query + session);
    }
  }

  private boolean isPostgres() {
    return database().dialect() == SqlDialect.POSTGRESQL;
  }

  /** A leadership with its own pool and fence. */
  private final class Leader {
    final Product product;
    final TestPool pool;
    final DataSource recording;
    final FencedScene scene;
    final Leadership leadership;
    final LeaderConnections tracked;
    final AtomicInteger probes = new AtomicInteger();
    volatile Duration lease = Scene.PLENTY;

    /** The pool's own connection, below the fence. */
    Connection handle;

    Connection connection;
    int session;

    Leader(Product product) throws Exception {
      this(product, UnaryOperator.identity());
    }

    Leader(UnaryOperator<Connection> wrapper) throws Exception {
      this(Product.HIKARI, wrapper);
    }

    private Leader(Product product, UnaryOperator<Connection> wrapper) throws Exception {
      this.product = product;
      pool = TestPool.open(product, database(), xaClass());
      opened.push(pool.closer());
      recording =
          new DataSourceAround(pool.source()) {
            @Override
            Connection changed(Connection lent) {
              handle = lent;
              return wrapper.apply(lent);
            }
          };
      DataSource claims =
          new DataSourceAround(database().dataSource()) {
            @Override
            Connection changed(Connection lent) {
              probes.incrementAndGet();
              return lent;
            }
          };
      scene =
          FencedScene.created(
              database(), FencedDataSource.builder(recording).claimsThrough(claims));
      scene.claim(5);
      leadership =
          new TestLeadership(
              new FencedWriter(scene.space(), new FencingToken(5), Scene.grant(5), () -> lease));
      tracked = threads.submit(() -> LeaderConnections.track(leadership)).get();
    }

    TestPool.Manager manager() {
      return Objects.requireNonNull(pool.manager());
    }

    /** Writes in a transaction, and leaves its connection and a statement open. */
    void begin() throws Exception {
      if (pool.manager() != null) {
        manager().begin().run();
      }
      if (product == Product.DBCP_JTA) {
        // The transaction's first handle owns its connection, and later ones share it.
        pool.source().getConnection().close();
      }
      connection = CurrentLeadership.call(leadership, scene.dataSource()::getConnection);
      if (pool.manager() == null) {
        connection.setAutoCommit(false);
      }
      scene.ledger().write(connection, "written", 5);
      session = database().sessionId(connection);
      connection.createStatement().execute("SELECT 1");
      probes.set(0);
    }

    /** The pool takes the connection back, unseen by the fence. */
    void loseConnection() throws Exception {
      if (pool.manager() == null) {
        handle.rollback();
      } else {
        manager().commit().run();
      }
      if (pool.manager() == null || product == Product.ATOMIKOS) {
        handle.close();
      }
    }

    /** Leaves a JTA transaction open, and frees this thread for another. */
    void suspend() throws Exception {
      if (pool.manager() != null) {
        opened.push(manager().suspend().call());
      }
    }

    void end(Work work) {
      if (work == Work.JOB) {
        tracked.cancelStatements();
        tracked.abort();
      }
      if (work != Work.SERVICE) {
        lease = Duration.ZERO;
      }
    }

    void awaitEndOfSession() {
      Await.until("the session of " + product + " ends", () -> statementsOf(session).isEmpty());
    }
  }
}
