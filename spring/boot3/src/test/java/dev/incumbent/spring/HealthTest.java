package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.test.TestCoordinator;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanWrapperImpl;

@Tag("spring")
class HealthTest {
  /** Otherwise the shutdown waits 30 s for a job that waits for a connection. */
  private static final String IMPATIENT = "spring.datasource.hikari.connection-timeout=2000";

  @Test
  void distinguishesAStandbyFromADisconnectedReplica(@TempDir Path folder) throws Exception {
    Server server =
        Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", folder.toString())
            .start();
    String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/./app";
    try (Replica leader = Replica.start("a", url, "incumbent.ttl=5s", IMPATIENT)) {
      leader.awaitLeading();
      try (Replica standby = Replica.start("b", url, "incumbent.ttl=5s", IMPATIENT)) {
        Replica.await(
            () -> election(standby).equals("{role=standby, leader=a}"), "it is connected");
        Replica.await(() -> election(leader).equals("{role=leading, leader=a}"), "it leads");

        server.stop();

        Replica.await(() -> election(standby).equals("{role=cut off}"), "it is cut off");
        assertThat(status(standby)).isEqualTo("DOWN");
      }
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, UNKNOWN, UP", "true, DOWN, DOWN"})
  void anOutageOfAnExternalCoordinatorFailsHealthOnlyOnRequest(
      boolean downOnOutage, String own, String overall) throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start();
        Replica replica =
            Replica.start(
                "a",
                Replica.memory("outage" + downOnOutage),
                "incumbent.coordinator=" + coordinator.uri(),
                "incumbent.ttl=2s",
                "management.endpoints.web.exposure.include=health",
                "incumbent.down-on-outage=" + downOnOutage)) {
      Runnable _ = coordinator.cutOff("job");

      Replica.await(() -> !replica.bean(ReplicaStatus.class).isConnected(), "it is cut off");

      assertThat(status(replica)).isEqualTo(own);
      Object endpoint = replica.bean("healthEndpoint", Object.class);
      Object health = endpoint.getClass().getMethod("health").invoke(endpoint);
      assertThat(new BeanWrapperImpl(health).getPropertyValue("status")).hasToString(overall);
    }
  }

  @Test
  void aReplicaThatCouldNotLeadReportsWhy() {
    try (Replica replica =
        Replica.start("a", Replica.memory("unmade"), "incumbent.create-tables=false")) {
      Replica.await(
          () -> String.valueOf(health(replica, "details")).contains("'a' cannot lead 'job': "),
          "it says that the fence has no table");
      assertThat(status(replica)).isEqualTo("DOWN");
    }
  }

  private static String status(Replica replica) {
    return String.valueOf(health(replica, "status"));
  }

  private static String election(Replica replica) {
    Map<?, ?> details = (Map<?, ?>) health(replica, "details");
    return String.valueOf(((Map<?, ?>) required(details.get("elections"))).get("job"));
  }

  /** By name, because the types are in another package in each version of Spring Boot. */
  private static Object health(Replica replica, String property) {
    Object indicator = replica.bean("incumbentHealthIndicator", Object.class);
    try {
      Object health = indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator);
      return required(new BeanWrapperImpl(required(health)).getPropertyValue(property));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("no health indicator", e);
    }
  }

  private static Object required(@Nullable Object value) {
    return Objects.requireNonNull(value);
  }
}
