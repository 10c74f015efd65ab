package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import io.agroal.api.AgroalDataSource;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Transactional;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Connection;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Less direct ways to an annotated method, and to the data source. */
public class UnusualBeansTest {
  private static final Instant INSTANT = Instant.parse("2027-01-31T03:00:00Z");

  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          quarkus.datasource.archive.db-kind=h2
          quarkus.datasource.archive.jdbc.url=jdbc:h2:mem:archive
          quarkus.hibernate-orm.schema-management.strategy=update
          """,
          Note.class);

  @Inject Work work;
  @Inject Jobs jobs;
  @Inject DataSource database;
  @Inject Event<String> pauses;

  @Test
  void completesAJobThatAnInterceptorRepeatsInANewTransaction() {
    long before = rows();
    JobTester.run(jobs, "repeated", INSTANT);
    assertThat(rows()).isEqualTo(before + 1);
  }

  @Test
  void completesAnInheritedJobAndALockedOne() {
    long before = rows();
    JobTester.run(jobs, "bridged", INSTANT);
    JobTester.run(jobs, "locked", INSTANT);
    assertThat(rows()).isEqualTo(before + 2);
  }

  @Test
  void leadsInACallOfTheSameBeanAndInALifecycleCallback() {
    assertThat(work.callItself()).isTrue();
    assertThat(work.ledWhenCreated()).isTrue();
  }

  @Test
  void interceptsAMethodOfAPackagePrivateSuperclass() {
    assertThat(work.leadBridged()).isTrue();
    assertThat(work.lockBridged(7)).isTrue();
  }

  @Test
  void fencesANestedCallInsideAnOptOut() throws Exception {
    Callable<String> describe =
        () -> {
          try (Connection connection = database.getConnection()) {
            return connection.toString();
          }
        };
    assertThat(work.lead(() -> FencedDataSource.withoutFence(() -> work.lead(describe))))
        .startsWith("fenced ");
  }

  @Test
  void unwrapsToItself() throws Exception {
    assertThat(database.unwrap(AgroalDataSource.class).isWrapperFor(FencedDataSource.class))
        .isTrue();
  }

  @Test
  void controlsAJobAfterTheCommit() {
    QuarkusTransaction.requiringNew()
        .run(() -> {
          new Note().persist();
          pauses.fire("idle");
        });
    assertThat(QuarkusTransaction.getStatus())
        .isEqualTo(jakarta.transaction.Status.STATUS_NO_TRANSACTION);
    assertThat(jobs.list()).filteredOn(JobInfo::paused).hasSize(1);
  }

  private static long rows() {
    return QuarkusTransaction.requiringNew().call(() -> Note.count());
  }

  private static boolean leads() {
    return CurrentLeadership.find().isPresent();
  }

  /** The compiler gives a public subclass a bridge for each of these methods. */
  abstract static class Hidden {
    @LeaderOnly("relay")
    public boolean leadBridged() {
      return leads();
    }

    @ClusterLock(name = "orders")
    public boolean lockBridged(@LockKey long id) {
      return leads();
    }

    @ClusterJob(name = "bridged", cron = "-", maxAttempts = 1)
    @Transactional
    public void bridgedJob() {
      new Note().persist();
    }
  }

  @ApplicationScoped
  public static class Work extends Hidden {
    private final AtomicInteger calls = new AtomicInteger();
    private boolean ledWhenCreated;

    @PostConstruct
    @LeaderOnly("relay")
    void create() {
      ledWhenCreated = leads();
    }

    boolean ledWhenCreated() {
      return ledWhenCreated;
    }

    @LeaderOnly("relay")
    <T> T lead(Callable<T> body) throws Exception {
      return body.call();
    }

    boolean callItself() {
      return leadBridged();
    }

    @ClusterJob(name = "repeated", cron = "-", maxAttempts = 1)
    @Repeated
    @Transactional
    void repeated() {
      new Note().persist();
      if (calls.incrementAndGet() == 1) {
        throw new IllegalStateException("deadlock");
      }
    }

    @ClusterJob(name = "locked", cron = "-", maxAttempts = 1)
    @ClusterLock(name = "ledger")
    @Transactional
    void locked() {
      new Note().persist();
    }

    @ClusterJob(name = "idle", cron = "@yearly")
    void idle() {}

    void pause(@Observes(during = TransactionPhase.AFTER_SUCCESS) String job, Jobs jobs) {
      jobs.pause(job);
    }
  }

  @InterceptorBinding
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Repeated {}

  /** Outside the transaction, as a retry after a deadlock has to be. */
  @Repeated
  @Interceptor
  @Priority(100)
  public static class Repeater {
    @AroundInvoke
    Object call(InvocationContext call) throws Exception {
      try {
        return call.proceed();
      } catch (IllegalStateException e) {
        return call.proceed();
      }
    }
  }
}
