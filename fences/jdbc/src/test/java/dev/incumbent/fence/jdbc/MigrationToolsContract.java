package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import javax.sql.DataSource;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import liquibase.resource.CompositeResourceAccessor;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.core.api.exception.FlywayValidateException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The shipped migrations of the fence and the elections, applied by Flyway and Liquibase as the
 * documentation describes: an upgrade, a rollback to a version without them, and the upgrade again.
 */
@ResourceLock("Liquibase keeps its state in static fields")
abstract class MigrationToolsContract {
  private static final List<String> PARTS = List.of("fence", "election");

  /** That module depends on this one, so its files are not on the class path. */
  private static final Path JOB_RESOURCES =
      Path.of("../../recipes/jobs/src/main/resources").toAbsolutePath().normalize();

  static {
    // Otherwise Liquibase reports its use to its vendor.
    System.setProperty("liquibase.analytics.enabled", "false");
  }

  /** Not a temporary directory: a claim's helper thread can reopen the database after the test. */
  final Path directory = Path.of("target", "migrations-" + UUID.randomUUID()).toAbsolutePath();

  private DataSource empty;
  private Path before;
  private Path after;

  abstract SqlDialect dialect();

  abstract DataSource createDatabase(String name) throws SQLException;

  @BeforeEach
  final void createApplication() throws Exception {
    Files.createDirectories(directory);
    empty = createDatabase("app_" + UUID.randomUUID().toString().substring(0, 8));
    before = Files.createDirectory(directory.resolve("before"));
    after = Files.createDirectory(directory.resolve("after"));
    for (Path version : List.of(before, after)) {
      Files.writeString(version.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT);");
    }
  }

  @Test
  final void flywaySurvivesARollbackWithVersionedCopies() throws Exception {
    copyAsVersioned();
    flyway("filesystem:" + after).load().migrate();
    claim(5);
    flyway("filesystem:" + before).load().migrate();
    flyway("filesystem:" + after).load().migrate();
    claim(6);
  }

  @Test
  final void flywayStillAcceptsTheFilesAsRepeatableMigrations() throws Exception {
    String[] locations = {"filesystem:" + after, location("fence"), location("election")};
    Flyway repeatable = flyway(locations).load();
    repeatable.migrate();
    claim(5);
    assertThat(repeatable.info().applied())
        .filteredOn(it -> it.getVersion() == null)
        .extracting(MigrationInfo::getChecksum)
        .as("the checksums in users' histories")
        .containsExactlyElementsOf(releasedFlywayChecksums());

    FluentConfiguration rollback = flyway("filesystem:" + before);
    assertThatThrownBy(() -> rollback.load().migrate()).isInstanceOf(FlywayValidateException.class);
    rollback.ignoreMigrationPatterns("*:future", "*:missing").load().migrate();

    copyAsVersioned();
    flyway(locations).load().migrate();
    flyway("filesystem:" + after).load().repair();
    flyway("filesystem:" + after).load().migrate();
    flyway("filesystem:" + before).load().migrate();
    claim(6);
  }

  /** Of the elections' file and the fence's. */
  abstract List<Integer> releasedFlywayChecksums();

  /** Of the fence's changeset and the elections'. */
  abstract List<String> releasedLiquibaseChecksums();

  @Test
  final void liquibaseSurvivesARollback() throws Exception {
    String own = "databaseChangeLog:\n  - include: { file: V1__orders.sql }\n";
    Files.writeString(before.resolve("log.yaml"), own);
    Files.writeString(
        after.resolve("log.yaml"),
        own
            + "  - include: { file: incumbent/fence/liquibase.sql }\n"
            + "  - include: { file: incumbent/election/liquibase.sql }\n");
    liquibase(after);
    claim(5);
    liquibase(before);
    liquibase(after);
    claim(6);
    try (Connection connection = empty.getConnection()) {
      String sums =
          "SELECT MD5SUM FROM DATABASECHANGELOG WHERE AUTHOR = 'incumbent' ORDER BY ORDEREXECUTED";
      assertThat(UnnamedStatements.column(connection, sums))
          .isEqualTo(releasedLiquibaseChecksums());
    }
  }

  /** Whichever tool runs first creates the table, and the other finds it in use. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void theJobMigrationsCreateTheTableOrLeaveItAlone(boolean flywayFirst) throws Exception {
    Files.copy(JOB_RESOURCES.resolve("incumbent/job/liquibase.sql"), after.resolve("job.sql"));
    Files.writeString(
        after.resolve("log.yaml"), "databaseChangeLog:\n  - include: { file: job.sql }\n");
    migrate("job", flywayFirst);
    try (Connection connection = empty.getConnection()) {
      UnnamedStatements.execute(
          connection, "INSERT INTO incumbent_job (run, job) VALUES (0, 'a'), (0, 'A')");
    }
    migrate("job", !flywayFirst);
    try (Connection connection = empty.getConnection()) {
      assertThat(UnnamedStatements.column(connection, "SELECT job FROM incumbent_job"))
          .containsExactlyInAnyOrder("a", "A");
      assertThat(UnnamedStatements.column(connection, "SELECT AUTHOR FROM DATABASECHANGELOG"))
          .containsExactly("incumbent");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void theQueueMigrationsCreateTheTableOrLeaveItAlone(boolean flywayFirst) throws Exception {
    Files.copy(JOB_RESOURCES.resolve("incumbent/queue/liquibase.sql"), after.resolve("queue.sql"));
    Files.writeString(
        after.resolve("log.yaml"), "databaseChangeLog:\n  - include: { file: queue.sql }\n");
    migrate("queue", flywayFirst);
    try (Connection connection = empty.getConnection()) {
      for (String key : List.of("a", "A", "a ")) {
        UnnamedStatements.execute(
            connection,
            "INSERT INTO incumbent_queue VALUES ('%s', 'pay', 0, 1, '', 0, 0, 0, 'none', '', '', 0, '-', 0, 0, 0, 0)"
                .formatted(key));
      }
    }
    migrate("queue", !flywayFirst);
    try (Connection connection = empty.getConnection()) {
      assertThat(UnnamedStatements.column(connection, "SELECT job_key FROM incumbent_queue"))
          .containsExactlyInAnyOrder("a", "A", "a ");
    }
  }

  private void migrate(String part, boolean withFlyway) throws Exception {
    if (withFlyway) {
      String location = "filesystem:" + JOB_RESOURCES.resolve(path(part));
      assertThat(flyway(location).baselineOnMigrate(true).load().migrate().migrationsExecuted)
          .isOne();
    } else {
      liquibase(after);
    }
  }

  private void liquibase(Path version) throws Exception {
    CompositeResourceAccessor files =
        new CompositeResourceAccessor(
            new DirectoryResourceAccessor(version), new ClassLoaderResourceAccessor());
    try (Liquibase tool =
        new Liquibase("log.yaml", files, new JdbcConnection(empty.getConnection()))) {
      tool.update();
    }
  }

  private void copyAsVersioned() throws IOException {
    int version = 2;
    for (String part : PARTS) {
      String name = "__incumbent_" + part + ".sql";
      try (InputStream file = getClass().getResourceAsStream("/" + path(part) + "/R" + name)) {
        Files.copy(file, after.resolve("V" + version++ + name));
      }
    }
  }

  private String location(String part) {
    return "classpath:" + path(part);
  }

  private String path(String part) {
    return "incumbent/" + part + "/flyway/" + dialect().name().toLowerCase(Locale.ROOT);
  }

  private FluentConfiguration flyway(String... locations) {
    return Flyway.configure().dataSource(empty).locations(locations);
  }

  /** The tables exist, and the fence has kept its token. */
  private void claim(long token) throws Exception {
    try (Connection connection = empty.getConnection()) {
      UnnamedStatements.execute(
          connection, "SELECT * FROM incumbent_election, incumbent_coordinator");
      assertThat(UnnamedStatements.column(connection, "SELECT MAX(token) FROM incumbent_fence"))
          .containsExactly(token == 5 ? "0" : "5");
    }
    FencedDataSource.of(empty).fence().claim(Scene.claim(token));
  }
}
