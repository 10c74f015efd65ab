package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.spring.stacks.PackagedApplication.Transfers;
import dev.incumbent.spring.stacks.StackChecks;
import dev.incumbent.testing.Pgpool;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** The coordinator and the fence behind Pgpool-II, with its default setting. */
@Tag("spring")
@Tag("pools")
class PgpoolTest {
  @Test
  void s3_onlyAHealthyCallStoresItsWrites(@TempDir Path directory) throws Exception {
    PostgresServer server = PostgresServer.begin();
    try (Pgpool pgpool = Pgpool.start(server, directory, "on");
        Replica replica = Replica.start(List.of(Transfers.class), "a", pgpool.url())) {
      Transfers transfers = replica.bean(Transfers.class);
      JdbcTemplate jdbc = replica.bean(JdbcTemplate.class);

      Throwable rejection =
          new StackChecks(server.url())
              .run(
                  transfers::plain,
                  transfers::locked,
                  what -> jdbc.update("INSERT INTO entry VALUES (?)", what));

      assertThat(rejection).isInstanceOf(StaleTokenException.class);
    } finally {
      server.destroy();
    }
  }
}
