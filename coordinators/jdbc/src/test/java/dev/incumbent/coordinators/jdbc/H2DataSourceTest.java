package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Leading;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class H2DataSourceTest extends DataSourceContract {
  private static H2Server server;

  @BeforeAll
  static void begin() throws Exception {
    server = H2Server.begin();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  StoreServer server() {
    return server;
  }

  @Test
  void reportsAWrongPasswordImmediately() throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL(server.url().split(";", 2)[0]);
    source.setUser("sa");
    source.setPassword("not-to-be-shown");
    source.getConnection().close();
    source.setPassword("another");

    assertThatThrownBy(() -> JdbcProvider.connect(source, ClientConfig.of("a")))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("Wrong user name or password");
  }

  @Test
  void leadsInADatabaseOfThisProcess() throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:mem:application;DB_CLOSE_DELAY=-1");

    try (var coordinator = JdbcProvider.connect(source, ClientConfig.of("a"))) {
      Leading.within(Leading.lead(coordinator, "a")).requireValid();
    }
  }
}
