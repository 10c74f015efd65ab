package dev.incumbent.examples.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Two replicas in one JVM. A holder is paused while it waits for {@link #elsewhere}. */
class ExternalFenceTest {
  private static final Callable<Boolean> YES = () -> true;

  private final DataSource h2 =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  private final JdbcTemplate admin = new JdbcTemplate(h2);
  private final Replica a = new Replica("a");
  private final Replica b = new Replica("b");

  @BeforeEach
  void createTables() throws SQLException {
    a.database.create();
    admin.execute("CREATE TABLE entry (id SERIAL, writer TEXT)");
  }

  @Test
  void rejectsAHolderThatPausedBetweenWrites() {
    assertStale(() -> a.hold(() -> a.write() && b.takeOver() && a.write()));
    assertThat(writers()).containsExactly("a", "b");
  }

  @Test
  void rollsBackAHolderThatPausedInATransaction() {
    assertStale(() -> a.hold(() -> a.inTransaction(() -> a.write() && b.takeOver())));
    assertThat(writers()).containsExactly("b");
  }

  @Test
  void aHolderThatPausedAfterItsAnswerDoesNotDisplaceItsSuccessor() throws Exception {
    AtomicBoolean held = new AtomicBoolean(true);
    Callable<Boolean> late =
        () -> held.getAndSet(false) && elsewhere(() -> b.fence.asLeader(YES, b::write));

    assertThatThrownBy(() -> a.fence.asHolder(late, a::write))
        .isInstanceOf(LeadershipLostException.class);

    b.fence.asLeader(() -> false, b::write); // It would ask only if it had lost its claim.
    assertThat(writers()).containsExactly("b", "b");
  }

  @Test
  void claimsAgainIfALatePredecessorClaimedFirst() throws Exception {
    AtomicBoolean first = new AtomicBoolean(true);
    b.fence.asHolder(() -> !first.getAndSet(false) || a.takeOver(), b::write);
    assertThat(writers()).containsExactly("a", "b");
  }

  @Test
  void theThreadsOfALeaderShareATokenAndThoseOfAHolderDoNot() throws Exception {
    a.fence.asLeader(YES, () -> elsewhere(() -> a.fence.asLeader(YES, a::write)) && a.write());
    assertStale(() -> a.hold(() -> a.takeOver() && a.write()));
    assertThat(writers()).containsExactly("a", "a", "a");
  }

  @Test
  void aReplacedLeaderMustAskAgain() throws Exception {
    a.fence.asLeader(YES, a::write);
    b.takeOver();
    assertThatThrownBy(() -> a.fence.asLeader(() -> false, a::write))
        .isInstanceOf(LeadershipLostException.class);
    a.fence.asLeader(YES, a::write);
    assertThat(writers()).containsExactly("a", "b", "a");
  }

  @Test
  void reentersTheSameNameAndChecksNestedNames() throws Exception {
    a.hold(() -> a.inTransaction(() -> a.hold(a::write) && a.write()));
    ExternalFence inner = new ExternalFence(a.database, "inner");
    assertStale(() -> a.hold(() -> inner.asHolder(YES, () -> b.takeOver() && a.write())));
    assertThat(writers()).containsExactly("a", "a", "b");
  }

  @Test
  void rejectsACallInsideATransaction() {
    assertThatThrownBy(() -> a.inTransaction(() -> a.hold(a::write)))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void fencesAnotherThreadOnlyIfItsTaskIsWrapped() throws Exception {
    assertStale(
        () -> a.hold(() -> b.takeOver() && elsewhere(CurrentLeadership.wrapCallable(a::write))));
    a.hold(() -> b.takeOver() && elsewhere(a::write));
    assertThat(writers()).containsExactly("b", "b", "a");
  }

  @Test
  void rejectsAHolderWhoseTokenWasIssuedAgainAfterItsRowWasDeleted() {
    String delete = "DELETE FROM incumbent_fence WHERE scope LIKE 'invoices%'";
    assertStale(() -> a.hold(() -> admin.update(delete) > 0 && b.takeOver() && a.write()));
    assertThat(writers()).containsExactly("b");
  }

  private List<String> writers() {
    return admin.queryForList("SELECT writer FROM entry ORDER BY id", String.class);
  }

  private static void assertStale(ThrowingCallable work) {
    assertThatThrownBy(work).isInstanceOf(StaleTokenException.class);
  }

  static boolean elsewhere(Callable<Boolean> work) throws Exception {
    FutureTask<Boolean> task = new FutureTask<>(work);
    new Thread(task).start();
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  static boolean unchecked(Callable<Boolean> work) {
    try {
      return work.call();
    } catch (Exception e) {
      throw e instanceof RuntimeException same ? same : new IllegalStateException(e);
    }
  }

  private final class Replica {
    final String name;
    final FencedDataSource database = FencedDataSource.of(h2);
    final ExternalFence fence = new ExternalFence(database, "invoices");

    Replica(String name) {
      this.name = name;
    }

    boolean write() {
      return new JdbcTemplate(database).update("INSERT INTO entry (writer) VALUES (?)", name) == 1;
    }

    boolean hold(Callable<Boolean> work) throws Exception {
      return fence.asHolder(YES, work);
    }

    boolean takeOver() throws Exception {
      return elsewhere(() -> hold(this::write));
    }

    boolean inTransaction(Callable<Boolean> work) {
      return new TransactionTemplate(new JdbcTransactionManager(database))
          .execute(status -> unchecked(work));
    }
  }
}
