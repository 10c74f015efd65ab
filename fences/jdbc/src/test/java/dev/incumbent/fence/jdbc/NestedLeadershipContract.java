package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSource.withFence;
import static dev.incumbent.fence.jdbc.FencedDataSource.withoutFence;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.inTransaction;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.transactions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Statements under several leaderships, such as a shard's call inside a job (S-3). */
abstract class NestedLeadershipContract {
  private static final Executor CALLER_RUNS = Runnable::run;
  private static final Executor NEW_THREAD = work -> new Thread(work).start();

  FencedScene outer;
  FencedScene inner;

  abstract Database database();

  @BeforeEach
  final void claimBoth() throws Exception {
    outer = FencedScene.created(database());
    inner = anotherElection();
    outer.claim(10);
    inner.claim(20);
  }

  @Test
  final void s3_rejectsAWriteIfEitherLeadershipIsStale() throws Exception {
    nested(() -> write("both lead") && inTransaction(outer, "both lead, in a transaction", 0));
    inner.claim(21);
    assertStale(20, () -> nested(() -> write("stale inner")));
    outer.claim(11);
    assertStale(10, () -> outer.lead(10, () -> inner.lead(21, () -> write("stale outer"))));
    assertStale(10, () -> outer.lead(10, () -> inner.lead(21, () -> inTransaction(outer, "x", 0))));
    // The outermost is checked first.
    assertStale(10, () -> nested(() -> write("both stale")));
    assertThat(outer.entries()).containsExactly("both lead", "both lead, in a transaction");
  }

  @Test
  final void s3_checksTheMiddleOfThreeLeaderships() throws Exception {
    FencedScene third = anotherElection();
    third.claim(30);
    nested(() -> third.lead(30, () -> write("all lead")));
    inner.claim(21);
    assertStale(20, () -> nested(() -> third.lead(30, () -> write("stale"))));
    assertThat(outer.entries()).containsExactly("all lead");
  }

  @Test
  final void rejectsTheCommitIfTheOuterLeaseHasExpired() throws Exception {
    Leadership expiring = leadership(outer, 10);
    Callable<Boolean> work =
        () ->
            transactions(outer)
                .execute(_ -> {
                  write("late");
                  expiring.giveUp("expired");
                  return true;
                });
    assertThatThrownBy(() -> CurrentLeadership.call(expiring, () -> inner.lead(20, work)))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(outer.entries()).isEmpty();
  }

  @Test
  final void skipsAnOuterLeadershipThatHasNotClaimedThisFence() throws Exception {
    FencedScene unclaimed = anotherElection();
    unclaimed.lead(30, () -> inner.lead(20, () -> write("never claimed")));
    outer.lead(11, () -> inner.lead(20, () -> write("only its predecessor claimed")));
    assertThatThrownBy(() -> outer.lead(10, () -> unclaimed.lead(30, () -> write("inner"))))
        .isInstanceOf(RejectedException.class);
    assertThat(outer.entries()).containsExactly("never claimed", "only its predecessor claimed");
  }

  @Test
  final void skipsAnOuterLeadershipThatHasOptedOut() throws Exception {
    outer.claim(11);
    outer.lead(10, () -> withoutFence(() -> inner.lead(20, () -> write("a"))));
    outer.lead(10, () -> withoutFence(() -> inner.lead(20, () -> withFence(() -> write("b")))));
    Callable<Boolean> outAndIn = () -> withoutFence(() -> withFence(() -> write("c")));
    outer.lead(10, () -> withoutFence(() -> inner.lead(20, outAndIn)));
    Callable<Boolean> underInner = () -> inner.lead(20, () -> write("opted in again"));
    assertStale(10, () -> outer.lead(10, () -> withoutFence(() -> withFence(underInner))));
    inner.claim(21);
    assertStale(20, () -> outer.lead(10, () -> withoutFence(underInner)));
    assertThat(outer.entries()).containsExactly("a", "b", "c");
  }

  @Test
  final void anOptOutCoversAllLeadershipsOfTheThreadUntilItIsReversed() throws Exception {
    FencedScene third = anotherElection();
    third.claim(30);
    outer.claim(11);
    nested(() -> withoutFence(() -> write("unfenced") && third.lead(30, () -> write("third"))));
    assertStale(10, () -> nested(() -> withoutFence(() -> withFence(() -> write("reversed")))));
    assertStale(10, () -> nested(() -> withoutFence(() -> true) && write("afterwards")));
    assertThat(outer.entries()).containsExactly("third", "unfenced");
  }

  @Test
  final void acceptsALeadershipThatIsEnteredSeveralTimes() throws Exception {
    Callable<Boolean> work = () -> write("once");
    for (int i = 0; i < 5; i++) {
      Callable<Boolean> deeper = work;
      work = () -> nested(deeper);
    }
    work.call();
    outer.lead(
        10,
        () -> {
          try (Connection connection = begin()) {
            write(connection, "entered once");
            outer.lead(10, () -> write(connection, "entered twice"));
            connection.commit();
            return true;
          }
        });
    inner.claim(21);
    assertStale(20, () -> nested(() -> outer.lead(10, () -> write("stale"))));
    assertThat(outer.entries()).containsExactly("entered once", "entered twice", "once");
  }

  @Test
  final void aPropagatedLeadershipIsNotOuterUntilItIsEntered() throws Exception {
    outer.claim(11);
    Executor stale = leadership(outer, 10).executor(NEW_THREAD);
    run(stale, () -> inner.lead(20, () -> write("inner only")));
    assertStale(10, () -> run(stale, () -> write("propagated")));
    assertStale(10, () -> run(stale, () -> nested(() -> write("entered"))));
    assertThat(outer.entries()).containsExactly("inner only");
  }

  @Test
  final void anotherLeadershipsTaskIsCheckedAloneOnTheCallingThread() throws Exception {
    outer.claim(11);
    Executor foreign = leadership(inner, 20).executor(CALLER_RUNS);
    outer.lead(10, () -> run(foreign, () -> write("foreign task")));
    assertStale(10, () -> outer.lead(10, () -> run(foreign, () -> true) && write("afterwards")));
    assertThat(outer.entries()).containsExactly("foreign task");
  }

  @Test
  final void aThreadsOwnTaskKeepsItsOuterLeadershipsOnlyOnThatThread() throws Exception {
    outer.claim(11);
    Executor inline = CurrentLeadership.wrap(CALLER_RUNS);
    assertStale(10, () -> nested(() -> run(inline, () -> write("inline"))));
    assertStale(10, () -> outer.lead(10, () -> run(inline, () -> inner.lead(20, () -> write("")))));
    nested(() -> run(CurrentLeadership.wrap(NEW_THREAD), () -> write("elsewhere")));
    assertThat(outer.entries()).containsExactly("elsewhere");
  }

  @Test
  final void anOptOutDoesNotCoverATaskThatRunsOnTheCallingThread() throws Exception {
    outer.claim(11);
    Executor inline = leadership(outer, 10).executor(CALLER_RUNS);
    assertStale(10, () -> outer.lead(10, () -> withoutFence(() -> run(inline, () -> write("")))));
    run(inline, () -> withoutFence(() -> write("the task's own opt-out")));
    assertThat(outer.entries()).containsExactly("the task's own opt-out");
  }

  @Test
  final void s3_anExecutorFencesAContinuationThatAnotherThreadSubmits() throws Exception {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    Leadership ended = leadership(outer, 10);
    CompletableFuture<Void> stored =
        reply.thenRunAsync(() -> write(""), ended.executor(NEW_THREAD));
    ended.giveUp("replaced");
    outer.claim(11);
    reply.complete(null);
    assertThatThrownBy(stored::join).hasCauseInstanceOf(StaleTokenException.class);
    assertThat(outer.entries()).isEmpty();
  }

  @Test
  final void s3_aConnectionKeepsTheLeadershipsUnderWhichItWasObtained() throws Exception {
    try (Connection connection = nested(outer.dataSource()::getConnection)) {
      outer.claim(11);
      assertStale(10, () -> write(connection, "stale"));
    }
  }

  @Test
  final void aTransactionKeepsTheLeadershipsOfItsFirstStatement() throws Exception {
    try (Connection connection = begin()) {
      inner.lead(20, () -> write(connection, "inner"));
      assertThatThrownBy(() -> nested(() -> write(connection, "outer unchecked")))
          .hasMessageContainingAll("already belongs", outer.space().election().value());
      connection.commit();
      nested(() -> write(connection, "both"));
      inner.lead(20, () -> write(connection, "covered"));
      assertThatThrownBy(() -> outer.lead(10, () -> write(connection, "another innermost")))
          .hasMessageContaining("already belongs");
      connection.commit();
    }
    assertThat(outer.entries()).containsExactly("both", "covered", "inner");
  }

  @Test
  final void s3_checksBothAgainAfterARollbackToAnOlderSavepoint() throws Exception {
    try (Connection connection = begin()) {
      write(connection, "before");
      Savepoint older = connection.setSavepoint();
      nested(() -> write(connection, "dropped"));
      connection.rollback(older);
      nested(() -> write(connection, "kept"));
      connection.commit();

      write(connection, "adopted by a stale commit");
      Leadership expired = leadership(outer, 10);
      expired.giveUp("expired");
      Callable<Boolean> commit =
          () -> {
            connection.commit();
            return true;
          };
      assertThatThrownBy(() -> CurrentLeadership.call(expired, () -> inner.lead(20, commit)))
          .isInstanceOf(LeadershipLostException.class);
    }
    assertThat(outer.entries()).containsExactly("before", "kept");
  }

  @Test
  final void s3_checksABatchAgainstItsEntriesAndTheExecutingThread() throws Exception {
    try (Connection connection = outer.dataSource().getConnection();
        Statement batch = connection.createStatement()) {
      inner.lead(20, () -> add(batch, "both lead"));
      outer.lead(10, batch::executeBatch);

      inner.lead(20, () -> add(batch, "stale entry"));
      outer.lead(10, () -> add(batch, "valid entry after it"));
      inner.claim(21);
      assertStale(20, () -> outer.lead(10, batch::executeBatch));
      assertThat(batch.executeBatch()).isEmpty();

      inner.lead(20, () -> add(batch, "executed by the successor"));
      assertStale(20, () -> inner.lead(21, batch::executeBatch));

      inner.lead(21, () -> add(batch, "stale thread"));
      outer.claim(11);
      assertStale(10, () -> outer.lead(10, batch::executeBatch));
    }
    assertThat(outer.entries()).containsExactly("both lead");
  }

  @Test
  final void s3_checksABatchInTheOpenTransactionOfAnotherLeadership() throws Exception {
    try (Connection connection = begin();
        Statement batch = connection.createStatement()) {
      outer.lead(10, () -> write(connection, "first"));
      Savepoint before = connection.setSavepoint();
      inner.lead(20, () -> add(batch, "undone"));
      batch.executeBatch();
      connection.rollback(before);
      connection.commit();

      outer.lead(10, () -> write(connection, "second"));
      for (int i = 0; i < 6; i++) {
        String entry = "valid " + i;
        inner.lead(20, () -> add(batch, entry));
        batch.executeBatch();
      }
      outer.lead(10, () -> write(connection, "third"));
      connection.commit();

      inner.lead(20, () -> add(batch, "stale"));
      inner.claim(21);
      outer.lead(10, () -> write(connection, "rolled back with it"));
      assertStale(20, batch::executeBatch);
      assertStale(20, connection::commit);
      connection.rollback();
      assertThat(batch.executeBatch()).isEmpty();
    }
    assertThat(outer.entries()).hasSize(9).contains("first", "second", "third", "valid 5");
  }

  @Test
  final void rejectsTheCommitIfTheLeaseOfAnExecutedBatchHasExpired() throws Exception {
    Leadership expiring = leadership(inner, 20);
    try (Connection connection = begin();
        Statement batch = connection.createStatement()) {
      CurrentLeadership.call(expiring, () -> add(batch, "late"));
      outer.lead(10, () -> write(connection, "first"));
      batch.executeBatch();
      expiring.giveUp("expired");
      assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
    }
    assertThat(outer.entries()).isEmpty();
  }

  @Test
  final void anOptOutTakesPrecedenceOverTheEntriesOfABatch() throws Exception {
    outer.claim(11);
    try (Connection connection = outer.dataSource().getConnection();
        Statement batch = connection.createStatement()) {
      outer.lead(10, () -> add(batch, "a"));
      withoutFence(batch::executeBatch);
      outer.lead(10, () -> add(batch, "b"));
      outer.lead(10, () -> withoutFence(() -> inner.lead(20, batch::executeBatch)));
      outer.lead(10, () -> add(batch, "c"));
      connection.setAutoCommit(false);
      inner.lead(20, () -> write(connection, "d"));
      withoutFence(batch::executeBatch);
      connection.commit();
    }
    assertThat(outer.entries()).containsExactly("a", "b", "c", "d");
  }

  final boolean add(Statement batch, String entry) throws Exception {
    batch.addBatch(
        "INSERT INTO ledger VALUES ('%s', '%s', 0)".formatted(outer.ledger().scope(), entry));
    return true;
  }

  /** Where there are sessions that a claim can end. */
  abstract static class WithSessions extends NestedLeadershipContract {
    @Test
    final void s3_aClaimOfTheOuterElectionEndsTheOpenTransaction() throws Exception {
      assertStale(10, () -> commitAfter(() -> outer.claim(11)));
      assertThat(outer.entries()).isEmpty();
    }

    @Test
    final void s3_aClaimOfTheInnerElectionEndsTheOpenTransaction() throws Exception {
      assertStale(20, () -> commitAfter(() -> inner.claim(21)));
      assertThat(outer.entries()).isEmpty();
    }

    @Test
    final void s3_aClaimEndsTheTransactionThatExecutedItsPredecessorsBatch() throws Exception {
      try (Connection connection = begin();
          Statement batch = connection.createStatement()) {
        outer.lead(10, () -> write(connection, "first"));
        Savepoint before = connection.setSavepoint();
        inner.lead(20, () -> add(batch, "undone, with its lock"));
        batch.executeBatch();
        connection.rollback(before);
        inner.lead(20, () -> add(batch, "uncommitted"));
        batch.executeBatch();
        inner.claim(21);
        assertStale(20, connection::commit);
      }
      assertThat(outer.entries()).isEmpty();
    }

    private void commitAfter(Runnable claim) throws Exception {
      try (Connection connection = begin()) {
        nested(() -> write(connection, "half done"));
        claim.run();
        connection.commit();
      }
    }
  }

  private FencedScene anotherElection() {
    TokenSpace space = new TokenSpace("cluster-1", new ElectionName("other " + UUID.randomUUID()));
    return new FencedScene(outer.ledger(), outer.dataSource(), space, outer.counters());
  }

  private static Leadership leadership(FencedScene scene, long token) {
    return new TestLeadership(
        new FencedWriter(
            scene.space(), new FencingToken(token), Scene.grant(token), () -> Scene.PLENTY));
  }

  final <T> T nested(Callable<T> work) throws Exception {
    return outer.lead(10, () -> inner.lead(20, work));
  }

  final Connection begin() throws Exception {
    Connection connection = outer.dataSource().getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  private boolean write(String entry) {
    return insert(outer, entry, 0);
  }

  final boolean write(Connection connection, String entry) throws Exception {
    outer.ledger().write(connection, entry, 0);
    return true;
  }

  private static boolean run(Executor executor, Callable<Boolean> work) throws Exception {
    FutureTask<Boolean> task = new FutureTask<>(work);
    executor.execute(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  static void assertStale(long token, ThrowingCallable work) {
    assertThatThrownBy(work)
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("token " + token + " is stale");
  }
}
