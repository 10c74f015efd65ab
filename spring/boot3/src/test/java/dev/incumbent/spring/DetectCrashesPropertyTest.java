package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.spring.internal.datasource.DatabaseSetup;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.HikariDataSourcePoolMetadata;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Isolated
class DetectCrashesPropertyTest {
  private static ApplicationContextRunner application(String coordinator) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
        .withPropertyValues(
            "incumbent.coordinator=" + coordinator, "incumbent.detect-crashes=true");
  }

  private static DataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    return pool;
  }

  @Test
  void aTestInMemoryIgnoresIt() {
    var test = application("mem:" + UUID.randomUUID());
    test.run(context -> assertThat(context).hasNotFailed());
    test.withPropertyValues("incumbent.fast-failover=true")
        .withBean(DataSource.class, () -> pool("jdbc:h2:mem:" + UUID.randomUUID()))
        .run(context ->
            assertThat(context.getBean(DatabaseSetup.class).findCrashDetector()).isEmpty());
  }

  @Test
  void anApplicationWithItsOwnIncumbentIsWarnedThatItIsIgnored(@TempDir Path directory) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(LeaderElections.class.getName());
    log.setFilter(
        it -> !it.getMessage().contains("detect-crashes") || warnings.add(it.getMessage()));
    var own =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
            .withBean(Incumbent.class, () -> Incumbent.connect("mem:" + UUID.randomUUID()));
    try {
      own.run(context -> assertThat(context).hasNotFailed());
      application("jdbc:h2:" + directory.resolve("elections"))
          .withPropertyValues("incumbent.fenced=false")
          .withBean(DataSource.class, () -> pool("jdbc:h2:mem:" + UUID.randomUUID()))
          .run(context -> assertThat(context).hasNotFailed());
      assertThat(warnings).noneMatch(it -> it.contains("is ignored"));

      own.withPropertyValues("incumbent.detect-crashes=true")
          .run(context -> assertThat(context).hasNotFailed());
      assertThat(warnings).singleElement().asString().contains("is ignored", "detectCrashesIn");
    } finally {
      log.setFilter(null);
    }
  }

  private static ApplicationContextRunner withFastFailover(Path directory, String url, int size) {
    HikariDataSource pool = (HikariDataSource) pool(url);
    pool.setMaximumPoolSize(size);
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
        .withPropertyValues(
            "incumbent.coordinator=jdbc:h2:" + directory.resolve("elections"),
            "incumbent.fast-failover=true")
        .withBean(
            DataSourcePoolMetadataProvider.class, () -> _ -> new HikariDataSourcePoolMetadata(pool))
        .withBean(DataSource.class, () -> pool);
  }

  private static void assertDetects(boolean expected, ApplicationContextRunner application) {
    application.run(context ->
        assertThat(context.getBean(DatabaseSetup.class).findCrashDetector().isPresent())
            .isEqualTo(expected));
  }

  @Test
  void fastFailoverDoesNotImplyItForADatabaseWithoutLocks(@TempDir Path directory) {
    assertDetects(false, withFastFailover(directory, "jdbc:h2:mem:" + UUID.randomUUID(), 20));
  }

  @Test
  @Tag("spring")
  void fastFailoverImpliesItUnlessItIsOffOrThePoolIsTooSmall(@TempDir Path directory)
      throws Exception {
    PostgresServer database = PostgresServer.begin();
    try {
      String url = database.url();
      assertDetects(true, withFastFailover(directory, url, 8));
      assertDetects(false, withFastFailover(directory, url, 2));
      for (String off : List.of("detect-crashes=false", "fast-failover=false")) {
        assertDetects(
            false, withFastFailover(directory, url, 8).withPropertyValues("incumbent." + off));
      }
      database.stop();
      assertDetects(
          true,
          withFastFailover(directory, url, 8).withPropertyValues("incumbent.create-tables=false"));
    } finally {
      database.destroy();
    }
  }

  @Test
  void itRequiresADataSource(@TempDir Path directory) {
    application("jdbc:sqlite:" + directory.resolve("elections"))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("incumbent.detect-crashes requires a DataSource"));
  }

  @Test
  @Tag("spring")
  void theApplicationStartsWithoutItsDatabaseAndTakesItsLockLater(@TempDir Path directory)
      throws Exception {
    Server elections =
        Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
            .start();
    PostgresServer database = PostgresServer.begin();
    JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(database.url()));
    String locks = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'";
    try {
      database.stop();
      application("jdbc:h2:tcp://127.0.0.1:" + elections.getPort() + "/elections")
          .withPropertyValues("incumbent.create-tables=false")
          .withBean(DataSource.class, () -> pool(database.url()))
          .run(context -> {
            assertThat(context).hasNotFailed();
            database.start();
            Await.until("the lock is held", () -> jdbc.queryForList(locks).size() == 1);
          });
    } finally {
      database.destroy();
      elections.stop();
    }
  }
}
