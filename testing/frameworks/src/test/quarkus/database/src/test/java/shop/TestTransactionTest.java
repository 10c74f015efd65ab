package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.test.QuarkusExtensionTest;
import io.quarkus.test.TestTransaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.List;
import org.eclipse.microprofile.context.ManagedExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An application with the test properties of the guide. */
public class TestTransactionTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          quarkus.hibernate-orm.schema-management.strategy=update
          %test.incumbent.coordinator=mem:${quarkus.uuid}
          %test.incumbent.fenced=false
          %test.incumbent.jobs.cron-enabled=false
          %test.quarkus.scheduler.enabled=false
          """,
          Note.class);

  @Inject Work work;
  @Inject Jobs jobs;
  @Inject ManagedExecutor executor;

  @AfterEach
  void leavesNothing() {
    assertThat(QuarkusTransaction.requiringNew().call(() -> Note.count())).isZero();
  }

  @Test
  @TestTransaction
  void aLeaderAndALockJoinTheTestsTransaction() {
    Note unflushed = new Note();
    unflushed.persist();

    assertThat(work.pay(unflushed, 1)).isEqualTo(2);
    work.relay();

    assertThat(Note.count()).isEqualTo(3);
    assertThat(unflushed.isPersistent()).isTrue();
  }

  @Test
  @TestTransaction
  void aJobCommitsInItsOwnTransaction() {
    JobTester.run(jobs, "notes", Instant.parse("2027-01-31T03:00:00Z"));

    assertThat(QuarkusTransaction.requiringNew().call(() -> Note.deleteAll())).isOne();
  }

  @Test
  @TestTransaction
  void aTaskThatSharesTheTestsTransactionMayLock() {
    assertThat(executor.supplyAsync(() -> work.pay(new Note(), 1)).join()).isOne();
  }

  @Test
  @TestTransaction
  void anotherTransactionInsideTheTestsIsRejected() {
    anyOtherTransactionIsRejected();
  }

  @Test
  void anyOtherTransactionIsRejected() {
    for (Runnable call : List.<Runnable>of(() -> work.pay(new Note(), 1), work::relay)) {
      assertThatThrownBy(() -> QuarkusTransaction.requiringNew().run(call))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("transaction");
    }
  }

  @Test
  @TestTransaction
  void aJobThatLocksInsideItsTransactionFails() {
    assertThatThrownBy(() -> JobTester.run(jobs, "locking", Instant.parse("2027-01-31T03:00:00Z")))
        .hasMessageContainingAll("orders", "transaction");
  }

  @ApplicationScoped
  @Transactional
  public static class Work {
    @Scheduled(every = "1s")
    @LeaderOnly("relay")
    void relay() {
      new Note().persist();
    }

    @ClusterLock(name = "orders")
    long pay(Note note, @LockKey long order) {
      new Note().persist();
      return Note.count();
    }

    @ClusterJob(name = "locking", cron = "@daily", maxAttempts = 1)
    void lock() {
      pay(new Note(), 1);
    }

    @ClusterJob(name = "notes", cron = "@daily")
    void write() {
      new Note().persist();
    }
  }
}
