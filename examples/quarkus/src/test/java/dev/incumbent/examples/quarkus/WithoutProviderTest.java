package dev.incumbent.examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.test.FenceAudit;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Shows that the audit fails if Hibernate takes its connections from the pool. */
@QuarkusTest
@TestProfile(WithoutProviderTest.WithoutProvider.class)
class WithoutProviderTest {
  @Inject FencedDataSource database;
  @Inject Jobs jobs;
  @Inject Orders orders;

  @Test
  void auditFails() throws Exception {
    try (FenceAudit audit = FenceAudit.of(database)) {
      JobTester.run(jobs, "invoices", Instant.parse("2027-01-31T03:00:00Z"));
      assertThat(orders.pay(1)).isEqualTo("paid");

      assertThatThrownBy(audit::assertAllWritesFenced)
          .hasMessageContaining("no write through this data source");
    }
  }

  public static final class WithoutProvider implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of("quarkus.hibernate-orm.multitenant", "NONE");
    }
  }
}
