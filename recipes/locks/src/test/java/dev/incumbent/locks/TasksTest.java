package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.Shards;
import dev.incumbent.test.FenceAudit;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of the tasks that a leader, a shard or a lock has started (S-3). */
@Tag("client")
@Tag("ci")
class TasksTest extends LockFixture {
  private FencedDataSource database;
  private Locks orders;

  @BeforeEach
  void createDatabase() throws SQLException {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    database = FencedDataSource.of(h2);
    database.create();
    execute("CREATE TABLE entry (id INT)");
    orders = Locks.builder(replica, "orders").fencedBy(database.fence()).sweep(false).build();
  }

  @Test
  void s3_aHandOverAwaitsAQueuedTaskAndTheOneThatItStarts() throws Exception {
    Candidacy candidacy = lead();
    Leadership leadership = coordinator.awaitLeadership("poller");
    CompletableFuture<Runnable> second = new CompletableFuture<>();
    Runnable first =
        leadership.call(() -> Lineage.carry(() -> second.complete(Lineage.carry(this::write))));
    CompletableFuture<Void> closed = CompletableFuture.runAsync(candidacy::close);
    leadership.stopSignal().await();

    first.run();
    assertThat(closed).failsWithin(SHORT);
    second.join().run();

    assertThat(Await.answer(candidacy.finished())).contains(EndReason.RESIGNED);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void s3_closeAwaitsATaskThatTakesLongerThanTheLease() throws Exception {
    Duration ttl = Duration.ofSeconds(2);
    Incumbent client = connect(ttl);
    Candidacy candidacy =
        client.lead(
            "poller",
            LeadOptions.defaults().fencedBy(database.fence()),
            leadership -> leadership.stopSignal().await());
    Await.until(() -> candidacy.findLeadership().isPresent());
    Leadership leadership = candidacy.findLeadership().orElseThrow();
    Runnable task = leadership.call(() -> Lineage.carry(this::write));
    CompletableFuture<Void> closed = CompletableFuture.runAsync(client::close);

    assertThat(closed).failsWithin(ttl.plusMillis(500));
    task.run();

    Await.answer(closed);
    assertThat(Await.answer(candidacy.finished())).contains(EndReason.RESIGNED);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void s3_aShardAwaitsItsTask() throws Exception {
    CompletableFuture<Runnable> task = new CompletableFuture<>();
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    Shards shards =
        Shards.of(replica, "accounts")
            .count(1)
            .initialDelay(Duration.ZERO)
            .fencedBy(database.fence())
            .start(shard -> {
              task.complete(Lineage.carry(this::write));
              shard.leadership().stopSignal().await();
              stopped.complete(true);
            });
    Await.answer(task);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(shards::close);
    Await.answer(stopped);

    assertThat(closed).failsWithin(SHORT);
    task.join().run();

    Await.answer(closed);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  void s3_awaitsNoTaskThatIsScheduledCancelledOrRejected() throws Exception {
    Candidacy candidacy = lead();
    Lineage lineage = coordinator.awaitLeadership("poller").call(Lineage::capture);
    Runnable scheduled = lineage.bindScheduled(this::write, false);
    FutureTask<Boolean> future = new FutureTask<>(this::write);
    Runnable cancelled = lineage.bind(future);
    future.cancel(false);
    CompletableFuture<Runnable> rejected = new CompletableFuture<>();
    assertThatThrownBy(() ->
        lineage.execute(
            task -> {
              rejected.complete(task);
              throw new RejectedExecutionException();
            },
            this::write));

    assertThat(CompletableFuture.runAsync(candidacy::close)).succeedsWithin(Duration.ofSeconds(15));

    cancelled.run();
    assertThatThrownBy(rejected.join()::run).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(scheduled::run).hasMessageContainingAll("'poller'", "runDetached");
    assertThat(replica.coordinator().problems())
        .extracting(WorkProblem::name)
        .containsExactly("poller");
    assertThat(count()).isZero();
  }

  @Test
  void s3_awaitsARunningTaskOnlyInItsFirstMinute() throws Exception {
    lead();
    Submission task = coordinator.awaitLeadership("poller").call(Lineage::capture).submit();
    long inTwoMinutes = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    assertThat(task.isAwaited(inTwoMinutes)).isTrue();

    Lineage.Scope running = task.enter();
    try (running) {
      assertThat(task.isAwaited(System.nanoTime())).isTrue();
      assertThat(task.isAwaited(inTwoMinutes)).isFalse();
    }
  }

  @Test
  void s3_rejectsTheTaskOfAPausedLeader() throws Exception {
    lead();
    Runnable task = coordinator.awaitLeadership("poller").call(() -> Lineage.carry(this::write));
    pause("poller");

    assertThatThrownBy(task::run).isInstanceOf(StaleTokenException.class);
    assertThat(count()).isZero();
  }

  @Test
  void s3_aPeriodicTaskOrOneThatTakesALockContinuesUnderTheNextLeadership() throws Exception {
    Candidacy candidacy = lead();
    Leadership first = coordinator.awaitLeadership("poller");
    Lineage lineage = first.call(Lineage::capture);
    Runnable periodic = lineage.bindScheduled(this::write, true);
    Runnable locking = lineage.bindScheduled(this::writeUnderLock, false);
    Runnable once = lineage.bindScheduled(this::write, false);
    first.giveUp("an outage");
    Await.until(() -> candidacy.findLeadership().filter(it -> !it.equals(first)).isPresent());
    Await.until(() -> !lineage.renewed().leaderships().contains(first));

    periodic.run();
    locking.run();
    assertThatThrownBy(once::run).isInstanceOf(LeadershipLostException.class);
    candidacy.close();
    assertThatThrownBy(periodic::run).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(locking::run).isInstanceOf(LeadershipLostException.class);

    assertThat(count()).isEqualTo(2);
  }

  @Test
  void s3_aTaskOutlivesALockThatEndsWithinItsLeaseEvenByAnException() throws Exception {
    CompletableFuture<Runnable> task = new CompletableFuture<>();
    LockBody<Object, RuntimeException> body =
        _ -> {
          task.complete(Lineage.carry(this::write));
          throw new IllegalStateException("planted");
        };
    assertThatThrownBy(() -> orders.call(1, LONG, body)).hasMessage("planted");
    orders.call(1, Duration.ofSeconds(4), _ -> "The next holder did not wait for the task.");

    task.join().run();

    assertThat(count()).isEqualTo(1);
  }

  @Test
  void s3_theTaskOfALostLockWritesOnlyIfItTakesTheLockItself() throws Exception {
    CompletableFuture<Lineage> lineage = new CompletableFuture<>();
    LockBody<Boolean, RuntimeException> body =
        lock -> {
          lock.giveUp("planted");
          return lineage.complete(Lineage.capture());
        };
    assertThatThrownBy(() -> orders.call(1, LONG, body)).isInstanceOf(LockExpiredException.class);

    Holder next = hold(orders, 1);
    assertThatThrownBy(lineage.join().bindScheduled(this::write, true)::run)
        .hasMessageContainingAll("orders/lock/*", "runDetached");
    next.finish();
    lineage.join().bind(this::writeUnderLock).run();

    assertThat(count()).isEqualTo(1);
  }

  @Test
  void aTaskHasNoCurrentLeadershipAndTheAuditAcceptsItsWrite() throws Exception {
    lead();
    CompletableFuture<Optional<Leadership>> found = new CompletableFuture<>();
    Runnable work =
        () -> {
          found.complete(CurrentLeadership.find());
          write();
        };
    Runnable task = coordinator.awaitLeadership("poller").call(() -> Lineage.carry(work));

    try (FenceAudit audit = FenceAudit.of(database)) {
      task.run();
      audit.assertAllWritesFenced();
    }
    assertThat(found.join()).isEmpty();
  }

  private Candidacy lead() {
    return replica.lead(
        "poller",
        LeadOptions.defaults().fencedBy(database.fence()),
        leadership -> leadership.stopSignal().await());
  }

  private void writeUnderLock() {
    try {
      orders.call(1, LONG, _ -> write());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean write() {
    return execute("INSERT INTO entry VALUES (1)");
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
