package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests for a run keep arriving while the coordinator is unavailable. */
@Tag("h2")
class RequestsInOutageTest {
  @Test
  void runsTheAcknowledgedRequestAndQueuesNoOther() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    ClientConfig config = ClientConfig.of("replica").withTtl(Duration.ofSeconds(3));
    try (TestCoordinator coordinator = TestCoordinator.start();
        Incumbent incumbent = Incumbent.connect(coordinator.uri(), config);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.scheduleTransactional(JobDefinition.onRequest("job"), (_, _) -> {});
      var service = incumbent.lead("service", it -> it.stopSignal().await());
      Runnable reconnect = coordinator.cutOff("service");

      List<Instant> acknowledged =
          IntStream.rangeClosed(1, 300)
              .mapToObj(Instant::ofEpochSecond)
              .filter(it -> jobs.runNow("job", it))
              .toList();
      Await.until(() -> service.findLeadership().isEmpty());
      assertThat(jobs.history("job", 9)).isEmpty();
      reconnect.run();
      Await.until(
          () -> jobs.history("job", 9).stream().anyMatch(it -> it.state() == RunState.SUCCEEDED));

      assertThat(jobs.history("job", 9))
          .map(RunRecord::scheduledFor)
          .hasSize(1)
          .isEqualTo(acknowledged);
      assertThat(jobs.runNow("job")).as("no request is left waiting").isTrue();
    }
  }
}
