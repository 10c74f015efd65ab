package dev.incumbent.jobs.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.jobs.QueueStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JDBC fence's {@code MigrationToolsContract} applies these files with the real tools. */
final class JobMigrationsTest {
  @ParameterizedTest
  @EnumSource(SqlDialect.class)
  void runTheStatementThatTheFirstJobRuns(SqlDialect dialect) throws IOException {
    assertMigrations("job", dialect, JobStore.ddl(dialect) + ";");
  }

  @ParameterizedTest
  @EnumSource(SqlDialect.class)
  void runTheStatementsThatTheFirstUseOfTheQueueRuns(SqlDialect dialect) throws IOException {
    assertMigrations("queue", dialect, String.join(";\n", QueueStore.ddl(dialect)) + ";");
  }

  private static void assertMigrations(String table, SqlDialect dialect, String ddl)
      throws IOException {
    String database = dialect.name().toLowerCase(Locale.ROOT);
    assertThat(
            withoutComments(
                read(table + "/flyway/" + database + "/R__incumbent_" + table + ".sql")))
        .isEqualTo(ddl);
    assertThat(read(table + "/liquibase.sql").split("(?=--changeset )", -1))
        .filteredOn(it -> it.matches("(?s)[^\\n]* dbms:[^\\n]*\\b" + database + "\\b.*"))
        .extracting(JobMigrationsTest::withoutComments)
        .containsExactly(ddl);
  }

  private static String withoutComments(String script) {
    return script.replaceAll("--.*\\n", "").strip();
  }

  private static String read(String file) throws IOException {
    try (InputStream stream = JobStore.class.getResourceAsStream("/incumbent/" + file)) {
      assertThat(stream).as(file).isNotNull();
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
