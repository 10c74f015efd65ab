package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Until 0.11.0, the guide had applications copy the two other classes. They work without the
 * module.
 */
public class CopiedGlueTest {
  @RegisterExtension
  static final QuarkusUnitTest APPLICATION =
      new QuarkusUnitTest()
          .withApplicationRoot(
              root -> root.addClasses(IncumbentBeans.class, FencedConnections.class))
          .overrideConfigKey("quarkus.datasource.db-kind", "h2")
          .overrideConfigKey("quarkus.datasource.jdbc.url", "jdbc:h2:mem:glue;DB_CLOSE_DELAY=-1")
          .overrideConfigKey("quarkus.hibernate-orm.multitenant", "DATABASE")
          .overrideConfigKey("quarkus.hibernate-orm.schema-management.strategy", "update");

  @Inject Incumbent incumbent;
  @Inject FencedDataSource database;
  @Inject Jobs jobs;
  @Inject Notes notes;

  @Test
  void commitsAJobAndALockAndRejectsAFormerHolder() throws Exception {
    jobs.scheduleWithOwnTransaction(JobDefinition.onRequest("notes"), notes::job);
    JobTester.run(jobs, "notes", Instant.parse("2027-01-31T03:00:00Z"));
    NamedLock lock = Locks.builder(incumbent, "notes").fencedBy(database.fence()).buildNamed();
    Leadership former = lock.call(Duration.ofMinutes(1), held -> held);

    long saved = lock.call(Duration.ofMinutes(1), held -> notes.save());

    assertThat(saved).isEqualTo(2);
    assertThatThrownBy(() -> CurrentLeadership.call(former, notes::save))
        .hasStackTraceContaining("LeadershipLostException");
  }

  @Entity(name = "Note")
  public static class Note {
    @Id public UUID id = UUID.randomUUID();
  }

  @Singleton
  @ActivateRequestContext
  @Transactional(rollbackOn = Exception.class)
  public static class Notes {
    @Inject EntityManager entities;
    @Inject FencedDataSource database;

    long save() {
      entities.persist(new Note());
      return entities.createQuery("SELECT count(*) FROM Note", Long.class).getSingleResult();
    }

    void job(JobRun run) throws SQLException {
      save();
      try (Connection connection = database.getConnection()) {
        run.complete(connection);
      }
    }
  }
}
