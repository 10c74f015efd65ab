package dev.incumbent.locks;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.Assertions;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class LockNestingTest extends LockFixture {
  private FencedDataSource database;
  private Locks orders;

  @BeforeEach
  void createDatabase() throws SQLException {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    database = FencedDataSource.of(h2);
    database.create();
    try (Connection connection = h2.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE entry (id INT)");
    }
    orders = fenced(replica, "orders");
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k1_theFenceRejectsAPausedHolder() {
    LockBody<Integer, SQLException> body =
        lock -> {
          write();
          pause(lock.election().value());
          return write();
        };

    assertStale(() -> orders.call(1, LONG, body));
  }

  @Test
  void s3_aStaleLockEndsAndItsOuterLockStays() throws Exception {
    LockBody<Object, Exception> swallowing =
        lock -> {
          overtake(lock);
          assertStale(this::write);
          return lock;
        };
    LockBody<Integer, Exception> outer =
        _ -> {
          assertThatThrownBy(() -> orders.call(1, LONG, swallowing))
              .isInstanceOf(LockExpiredException.class);
          return write();
        };

    assertThat(fenced(replica, "customers").call(1, LONG, outer)).isOne();
  }

  @Test
  void k11_aLockEndsWithItsStaleLeader() {
    replica.lead(
        "mail", LeadOptions.defaults().fencedBy(database.fence()), it -> it.stopSignal().await());
    Leadership leader = coordinator.awaitLeadership("mail");
    LockBody<Object, Exception> body =
        lock -> {
          overtake(leader);
          assertStale(this::write);
          Await.until(() -> lock.remaining().isZero());
          return lock;
        };

    assertThatThrownBy(() -> leader.call(() -> orders.call(1, LONG, body)))
        .isInstanceOf(LockExpiredException.class);
  }

  @Test
  void l6_reportsALeaderThatKeepsSwallowingStaleRejections() {
    replica.lead(
        "mail",
        LeadOptions.defaults().fencedBy(database.fence()),
        leader -> {
          overtake(leader);
          assertStale(this::write);
          leader.stopSignal().await();
        });

    Await.until(() ->
        replica.coordinator().problems().stream()
            .anyMatch(it -> it.cause().contains("A fence has ended")));
  }

  /** Raises the fence, unknown to the coordinator. */
  private void overtake(Leadership leadership) throws SQLException {
    try (Connection connection = database.unfenced().getConnection();
        var sql =
            connection.prepareStatement(
                "UPDATE incumbent_fence SET token = token + 1 WHERE scope = ?")) {
      sql.setString(1, leadership.election().value());
      assertThat(sql.executeUpdate()).isOne();
    }
  }

  @Test
  void k4_reentersAKeyInsideItsTransaction() throws Exception {
    LockBody<Object, Exception> body =
        lock ->
            inTransaction(connection -> {
              write(connection);
              for (String key : List.of("1", "2")) {
                Leadership again = fenced(replica, "orders").call(key, ZERO, it -> it);
                assertThat(again.election()).isEqualTo(orders.electionOf(key));
                assertThat(orders.<Integer, SQLException>call(key, ZERO, _ -> write(connection)))
                    .isOne();
              }
              return lock;
            });

    orders.callAll(List.of(1, 2), LONG, body);
  }

  @Test
  void k4_doesNotReenterAnExpiredLock() {
    LockBody<Object, InterruptedException> body =
        lock -> {
          coordinator.pause(lock.election().value()).run();
          return orders.call(1, ZERO, LockFixture::neverRuns);
        };

    assertThatThrownBy(() -> orders.call(1, LONG, body))
        .isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void k4_aTaskWithThePropagatedLockWaitsForIt() throws Exception {
    Call<Integer> later =
        orders.call(
            1,
            LONG,
            _ -> {
              Call<Object> now =
                  start(
                      CurrentLeadership.wrapCallable(
                          () -> orders.call(1, SHORT, LockFixture::neverRuns)));
              assertThatThrownBy(now::answer).hasCauseInstanceOf(LockTimeoutException.class);
              return start(
                  CurrentLeadership.wrapCallable(() -> orders.call(1, LONG, _ -> write())));
            });

    assertThat(later.answer()).isOne();
  }

  @Test
  void k8_rejectsASecondKeyAlsoOfTheSameElection() {
    for (long key : List.of(2L, neighbourOf(orders, 1))) {
      assertThatThrownBy(
              () -> orders.call(1, LONG, _ -> orders.call(key, LONG, LockFixture::neverRuns)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("callAll");
    }
  }

  @Test
  void k8_takesSeveralKeysWithoutDeadlock() throws Exception {
    Locks other = fenced(coordinator.connect(), "orders");
    long neighbour = neighbourOf(orders, 1);
    List<Call<Integer>> calls = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      calls.add(start(() -> orders.callAll(List.of(1, 2, neighbour), LONG, _ -> write())));
      calls.add(start(() -> other.callAll(List.of(2, 1, 2), LONG, _ -> write())));
    }

    for (Call<Integer> call : calls) {
      assertThat(call.answer()).isOne();
    }
  }

  @Test
  void k8_releasesTheFirstKeyIfTheSecondTimesOut() throws Exception {
    Locks other = fenced(coordinator.connect(), "orders");
    for (int busy : List.of(1, 2)) {
      Holder holder = hold(other, busy);
      assertThatThrownBy(() -> orders.callAll(List.of(1, 2), ZERO, LockFixture::neverRuns))
          .isInstanceOf(LockTimeoutException.class);
      holder.finish();
      assertThat(other.<Integer, SQLException>callAll(List.of(1, 2), LONG, _ -> write())).isOne();
      Await.until(() -> view(orders.electionOf(1)).holder().isEmpty());
    }
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k8_checksAnEnteredOrPropagatedOuterLeadership() throws Exception {
    for (boolean propagates : List.of(false, true)) {
      String name = "service-" + propagates;
      LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
      coordinator.connect().lead(name, options, it -> it.stopSignal().await());
      Leadership service = coordinator.awaitLeadership(name);
      Callable<Integer> locked =
          () ->
              orders.call(
                  1,
                  LONG,
                  _ -> {
                    write();
                    pause(name);
                    return write();
                  });
      Callable<Integer> task = service.call(() -> CurrentLeadership.wrapCallable(locked));

      assertStale(propagates ? task : () -> service.call(locked));

      resume();
      assertThatThrownBy(task::call).isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k8_checksThePropagatedLeadershipOfATaskThatReentersOnTheHoldersThread() throws Exception {
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    coordinator.connect().lead("service", options, it -> it.stopSignal().await());
    LockBody<Integer, SQLException> body =
        _ -> {
          write();
          pause("service");
          return write();
        };
    Callable<Integer> task =
        coordinator
            .awaitLeadership("service")
            .call(() -> CurrentLeadership.wrapCallable(() -> orders.call(1, ZERO, body)));

    assertStale(() -> orders.call(1, LONG, _ -> task.call()));
  }

  @Test
  void k8_checksAnOuterLock() {
    Locks customers = fenced(coordinator.connect(), "customers");
    LockBody<Integer, SQLException> inner =
        _ -> {
          write();
          pause(customers.electionOf(7).value());
          return write();
        };

    assertStale(() -> customers.call(7, LONG, _ -> orders.call(1, LONG, inner)));
  }

  @Test
  void k8_rejectsALockInsideATransaction() {
    Locks checked = Locks.builder(replica, "checked").transactionCheck(() -> true).build();

    assertThatThrownBy(() -> inTransaction(_ -> orders.call(1, LONG, LockFixture::neverRuns)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("inside a transaction");
    assertThatThrownBy(() -> checked.call(1, LONG, LockFixture::neverRuns))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void k8_rejectsALockAfterAReadThatFollowsACommit() throws Exception {
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement()) {
      connection.setAutoCommit(false);
      write(connection);
      connection.commit();
      sql.execute("SELECT 1");

      assertThatThrownBy(() -> orders.call(1, LONG, LockFixture::neverRuns))
          .isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void k8_rejectsALockOfAnyFenceInATransactionalJobButNotInAPlainOne() throws Exception {
    NamedLock unfenced = Locks.builder(replica, "mail").buildNamed();
    CompletableFuture<Throwable> transactional = new CompletableFuture<>();
    CompletableFuture<Integer> plain = new CompletableFuture<>();
    try (Jobs jobs = Jobs.builder(replica, database).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("a", "* * * * * *", ZoneOffset.UTC),
          (_, _) ->
              transactional.complete(
                  Assertions.catchThrowable(() -> unfenced.call(LONG, it -> it))));
      jobs.schedule(
          JobDefinition.of("b", "* * * * * *", ZoneOffset.UTC),
          _ -> plain.complete(orders.call(1, LONG, _ -> inTransaction(LockNestingTest::write))));

      assertThat(Await.answer(transactional)).isInstanceOf(RejectedException.class);
      assertThat(Await.answer(plain)).isOne();
    }
  }

  @Test
  void k8_aShardStaysCurrentInsideALock() throws Exception {
    Shards shards = Shards.of(replica, "tenants").count(1).fencedBy(database.fence()).start();
    Await.until(() -> !shards.owned().isEmpty());
    LockBody<Integer, Exception> body =
        _ ->
            inTransaction(connection -> {
              write(connection);
              int written = shards.call(Shard.current().number(), () -> write(connection));
              shards.close();
              return written + write(connection);
            });

    assertThat(shards.<Integer>call(0, () -> orders.call(1, LONG, body))).isEqualTo(2);
  }

  private Locks fenced(Incumbent client, String name) {
    return Locks.builder(client, name).fencedBy(database.fence()).build();
  }

  private static void assertStale(Callable<?> call) {
    assertThatThrownBy(call::call).isInstanceOf(StaleTokenException.class);
  }

  private interface Transaction<T> {
    T run(Connection connection) throws Exception;
  }

  private <T> T inTransaction(Transaction<T> work) throws Exception {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      T result = work.run(connection);
      connection.commit();
      return result;
    }
  }

  private int write() throws SQLException {
    try (Connection connection = database.getConnection()) {
      return write(connection);
    }
  }

  private static int write(Connection connection) throws SQLException {
    try (Statement sql = connection.createStatement()) {
      return sql.executeUpdate("INSERT INTO entry VALUES (1)");
    }
  }
}
