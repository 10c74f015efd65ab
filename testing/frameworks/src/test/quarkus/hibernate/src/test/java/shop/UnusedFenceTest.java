package shop;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.quarkus.ClusterLock;
import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.transaction.Transactional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only Hibernate uses the data source, which Quarkus does not count as a use. */
public class UnusedFenceTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .overrideConfigKey("quarkus.datasource.db-kind", "h2")
          .overrideConfigKey("quarkus.datasource.jdbc.url", "jdbc:h2:mem:unused;DB_CLOSE_DELAY=-1")
          .overrideConfigKey("quarkus.hibernate-orm.schema-management.strategy", "update");

  @Inject Notes notes;

  @Test
  void staysInPlace() {
    Leadership former = notes.lock();
    notes.lock();

    assertThatThrownBy(() -> CurrentLeadership.call(former, notes::save))
        .hasStackTraceContaining("LeadershipLostException");
  }

  @Entity(name = "Note")
  public static class Note extends PanacheEntityBase {
    @Id public UUID id = UUID.randomUUID();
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
