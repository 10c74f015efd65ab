package shop;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.quarkus.ClusterLock;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only Hibernate uses the data source, which Quarkus does not count as a use. */
public class UnusedFenceTest {
  @RegisterExtension
  static final QuarkusUnitTest APPLICATION =
      Applications.of(
          "quarkus.hibernate-orm.schema-management.strategy=update\nquarkus.datasource.health.enabled=false",
          Note.class);

  @Inject Notes notes;

  @Test
  void staysInPlace() {
    Leadership former = notes.lock();
    notes.lock();

    assertThatThrownBy(() -> CurrentLeadership.call(former, notes::save))
        .hasStackTraceContaining("LeadershipLostException");
  }

  @ApplicationScoped
  public static class Notes {
    @ClusterLock(name = "notes")
    Leadership lock() {
      return CurrentLeadership.find().orElseThrow();
    }

    @Transactional
    Object save() {
      new Note().persist();
      return "saved";
    }
  }
}
