package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import io.agroal.api.AgroalDataSource;
import io.quarkus.hibernate.orm.PersistenceUnitExtension;
import io.quarkus.hibernate.orm.runtime.tenant.TenantResolver;
import io.quarkus.test.QuarkusExtensionTest;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.assertj.core.api.SoftAssertions;
import org.eclipse.microprofile.context.ManagedExecutor;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A named data source with tenants' schemas, which Flyway migrates and which holds the elections.
 */
public class NamedDataSourceTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.logging(
              Applications.of(
                  """
                  quarkus.datasource.orders.db-kind=h2
                  quarkus.datasource.orders.jdbc.url=jdbc:h2:mem:orders;DB_CLOSE_DELAY=-1
                  quarkus.datasource.orders.jdbc.max-size=7
                  quarkus.flyway.orders.migrate-at-start=true
                  quarkus.hibernate-orm.datasource=orders
                  quarkus.hibernate-orm.multitenant=SCHEMA
                  incumbent.data-source=orders
                  """,
                  Note.class),
              "Data source 'orders' is fenced",
              "are not fenced: [<default>]")
          .withAdditionalDependency(jar ->
              jar.addAsResource(
                  new StringAsset(
                      "CREATE SCHEMA acme; CREATE TABLE acme.Note (id uuid PRIMARY KEY);"),
                  "db/migration/V1__notes.sql"));

  @Inject
  @io.quarkus.agroal.DataSource("orders")
  DataSource qualified;

  @Inject
  @Named("orders")
  AgroalDataSource named;

  @Inject DataSource other;
  @Inject ManagedExecutor executor;
  @Inject Jobs jobs;
  @Inject Notes notes;

  @Test
  void fencesOnlyTheNamedDataSource() throws Exception {
    assertThat(qualified.isWrapperFor(FencedDataSource.class)).isTrue();
    assertThat(named.isWrapperFor(FencedDataSource.class)).isTrue();
    assertThat(other.isWrapperFor(FencedDataSource.class)).isFalse();
  }

  @Test
  void fencesTheTenantsWrites() throws Exception {
    Leadership former = notes.lock();
    notes.lock();
    JobTester.run(jobs, "notes", Instant.parse("2027-01-31T03:00:00Z"));

    assertThatThrownBy(() -> CurrentLeadership.call(former, notes::save))
        .hasStackTraceContaining("LeadershipLostException");
    try (Connection connection = qualified.getConnection();
        ResultSet rows =
            connection.createStatement().executeQuery("SELECT count(*) FROM acme.Note")) {
      assertThat(rows.next() ? rows.getInt(1) : 0).isEqualTo(3);
    }
  }

  @Test
  void propagatesNoLeadershipByDefault() throws Exception {
    assertThat(notes.lead(() -> executor.supplyAsync(CurrentLeadership::find).get())).isEmpty();
  }

  @Test
  void checksTheTasksOfAManagedExecutorAndMutiny() throws Exception {
    Map<String, Callable<Object>> tasks = new LinkedHashMap<>();
    tasks.put(
        "autocommit",
        () -> executor.submit(() -> update("DELETE FROM acme.Note WHERE id IS NULL")).get());
    tasks.put("JTA", () -> executor.supplyAsync(notes::saveAndDelete).get());
    tasks.put(
        "Mutiny",
        () ->
            Uni.createFrom()
                .item(1)
                .emitOn(task -> new Thread(task).start())
                .map(it -> notes.saveAndDelete())
                .await()
                .indefinitely());
    SoftAssertions all = new SoftAssertions();
    for (var task : tasks.entrySet()) {
      notes.lead(task.getValue());
      // As a successor's claim does.
      assertThat(
              update(
                  "UPDATE PUBLIC.incumbent_fence SET token = token + 1000 WHERE scope LIKE 'relay%'"))
          .isPositive();

      task.getValue().call();
      all.assertThatCode(() -> notes.lead(task.getValue()))
          .as(task.getKey())
          .hasStackTraceContaining("StaleTokenException");
      awaitLeadership();
    }
    all.assertAll();
  }

  /** A rejection ends the leadership, and this replica is then elected again. */
  private void awaitLeadership() throws Exception {
    for (int attempt = 0; ; attempt++) {
      try {
        notes.lead(notes::saveAndDelete);
        return;
      } catch (RuntimeException e) {
        assertThat(attempt).as("%s", e).isLessThan(300);
        Thread.sleep(100);
      }
    }
  }

  private int update(String sql) throws Exception {
    try (Connection connection = qualified.getConnection()) {
      return connection.createStatement().executeUpdate(sql);
    }
  }

  @ApplicationScoped
  public static class Notes {
    @jakarta.enterprise.context.control.ActivateRequestContext
    @Transactional
    Object saveAndDelete() {
      Note note = new Note();
      note.persistAndFlush();
      return Note.delete("id", note.id);
    }

    @ClusterLock(name = "notes")
    Leadership lock() {
      save();
      return CurrentLeadership.find().orElseThrow();
    }

    @ClusterJob(name = "notes", cron = "-")
    @Transactional
    void job() {
      save();
    }

    @LeaderOnly("relay")
    <T> T lead(Callable<T> body) throws Exception {
      return body.call();
    }

    @jakarta.enterprise.context.control.ActivateRequestContext
    @Transactional
    Object save() {
      new Note().persist();
      return "saved";
    }
  }

  @ApplicationScoped
  @PersistenceUnitExtension
  public static class Tenants implements TenantResolver {
    @Override
    public String getDefaultTenantId() {
      return "PUBLIC";
    }

    @Override
    public String resolveTenantId() {
      return "ACME";
    }
  }
}
