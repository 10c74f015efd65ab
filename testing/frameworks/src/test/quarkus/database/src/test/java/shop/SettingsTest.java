package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.test.TestCoordinator;
import io.agroal.api.AgroalDataSource;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An XA data source, a pool for claims, a second fence, and the options of a campaign. */
public class SettingsTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          quarkus.datasource.jdbc.transactions=xa
          quarkus.datasource.claims.db-kind=h2
          quarkus.datasource.claims.jdbc.url=${quarkus.datasource.jdbc.url}
          quarkus.datasource.claims.jdbc.max-size=3
          quarkus.datasource.claims.jdbc.enable-metrics=true
          quarkus.datasource.claims.jdbc.metrics.enabled=true
          quarkus.datasource.metrics.enabled=true
          quarkus.hibernate-orm.schema-management.strategy=update
          incumbent.coordinator=mem:unused
          incumbent.claims-data-source=claims
          incumbent.fast-failover=true
          incumbent.revocation=on-suspicion
          incumbent.priority=5
          incumbent.prefer-after=30s
          incumbent.prefer-interval=1d
          """,
          Note.class);

  private static final Set<String> CLAIMED = ConcurrentHashMap.newKeySet();

  @Inject Work work;
  @Inject Jobs jobs;
  @Inject TestCoordinator coordinator;

  @Inject
  @Named("claims")
  AgroalDataSource claims;

  @Test
  void claimsTheNamedFenceAndRejectsAPausedLeader() {
    coordinator.awaitLeadership("relay");
    work.lead(() -> {});
    work.lock();
    JobTester.run(jobs, "notes", Instant.parse("2027-01-31T03:00:00Z"));
    AtomicReference<Runnable> wake = new AtomicReference<>();
    assertThatThrownBy(() -> work.lead(() -> wake.set(coordinator.pause("relay"))))
        .hasStackTraceContaining("StaleTokenException");
    wake.get().run();

    assertThat(QuarkusTransaction.requiringNew().call(() -> Note.count())).isEqualTo(3);
    assertThat(CLAIMED).hasSize(3).contains("relay", "job/notes");
    assertThat(claims.getMetrics().activeCount()).isGreaterThanOrEqualTo(2);
  }

  @ApplicationScoped
  @Transactional
  public static class Work {
    @LeaderOnly(value = "relay", fences = "files")
    void lead(Runnable first) {
      first.run();
      new Note().persist();
    }

    @ClusterLock(name = "ledger", fences = "files")
    void lock() {
      new Note().persist();
    }

    @ClusterJob(name = "notes", cron = "-", fences = "files")
    void job() {
      new Note().persist();
    }
  }

  @Singleton
  public static class Beans {
    @Produces
    @Singleton
    @Named("files")
    Fence files() {
      return new Fence() {
        @Override
        public String name() {
          return "files";
        }

        @Override
        public void claim(Claim claim) {
          CLAIMED.add(claim.space().election().value());
        }
      };
    }

    @Produces
    @Singleton
    TestCoordinator coordinator() {
      return TestCoordinator.start();
    }

    @Produces
    @Singleton
    Incumbent incumbent(TestCoordinator coordinator) {
      return coordinator.connect();
    }

    void close(@Disposes TestCoordinator coordinator) {
      coordinator.close();
    }
  }
}
