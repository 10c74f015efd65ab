package dev.incumbent.spring;

import dev.incumbent.testing.PostgresServer;
import java.util.UUID;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs PostgreSQL for a test class, and gives each test an empty schema. */
final class PostgresSchemas implements BeforeAllCallback, AfterAllCallback {
  private PostgresServer server;

  @Override
  public void beforeAll(ExtensionContext test) throws Exception {
    server = PostgresServer.begin();
  }

  @Override
  public void afterAll(ExtensionContext test) throws Exception {
    server.stop();
  }

  /** Returns the URL of a new schema. */
  String create() {
    String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
    String url = server.url(server.port()) + "&currentSchema=" + schema;
    new JdbcTemplate(new DriverManagerDataSource(url)).execute("CREATE SCHEMA " + schema);
    return url;
  }
}
