package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.incumbent.shards.Shards;
import dev.incumbent.spring.IncumbentShardsAutoConfiguration.GroupLifecycle;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** The settings of a shard group for deployments. */
@Tag("spring")
@Isolated
class JoinWhenReadyTest {
  private static final String COUNT = "incumbent.shards.routed.count=4";
  private static final String WHEN_READY = "incumbent.shards.routed.join-when-ready=true";
  private static final String ADDRESS = "incumbent.shards.routed.address=http://127.0.0.1:1";
  private static final String JOINED = "Joining shard group 'routed'";

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("ready" + UUID.randomUUID());
  private final List<Object> states = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  @Test
  void joinsAfterTheRunnersAndStaysThroughARefusalAndARestart() {
    Consumer<ConfigurableApplicationContext> runner =
        context -> {
          try (var child = new GenericApplicationContext(context)) {
            child.refresh();
            AvailabilityChangeEvent.publish(child, ACCEPTING_TRAFFIC);
          }
          context.getBean(CampaignSwitch.class).switchOff().toCompletableFuture().join();
          context.getBean(CampaignSwitch.class).switchOn();
          Await.until(() -> context.getBean("eagerShards", Shards.class).owned().size() == 2);
          assertThat(log.text()).doesNotContain(JOINED);
        };
    try (Replica a = start(runner, "a", COUNT, WHEN_READY, "incumbent.shards.eager.count=2")) {
      assertThat(log.text()).contains(JOINED);
      Await.until(() -> owned(a) == 4);

      AvailabilityChangeEvent.publish(a.context(), REFUSING_TRAFFIC);
      a.context().stop();
      assertThat(owned(a)).isZero();
      a.context().start();

      Await.until(() -> owned(a) == 4);
    }
  }

  @Test
  void aGroupWithAnAddressWaitsByDefault() {
    Consumer<ConfigurableApplicationContext> runner =
        context -> {
          assertThat(context.getBean(Shards.class).ownerOf(0)).isEmpty();
          assertThat(log.text()).doesNotContain(JOINED);
        };
    try (Replica a = start(runner, "a", COUNT, ADDRESS)) {
      Await.until(() -> owned(a) == 4);
    }
    String never = "incumbent.shards.routed.join-when-ready=false";
    start(_ -> assertThat(log.text()).contains("as b#"), "b", COUNT, ADDRESS, never).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"await", "call", "method", "limit"})
  void theDefaultWaitEndsWhenARunnerNeedsAShardOrNeverReturns(String cause) {
    Consumer<ConfigurableApplicationContext> runner =
        context -> {
          Shards shards = context.getBean(Shards.class);
          assertThatCode(
                  () -> {
                    switch (cause) {
                      case "await" ->
                          assertThat(shards.awaitOwner(0, Duration.ofMinutes(1))).isPresent();
                      case "method" -> context.getBean(Relay.class).relay();
                      case "call" -> shards.call(0, () -> 1);
                      default ->
                          context
                              .getBean(GroupLifecycle.class)
                              .limitWait(List.of(shards), Duration.ZERO);
                    }
                  })
              .doesNotThrowAnyException();
          Await.until(() -> shards.owned().size() == 4);
        };

    start(runner, "a", COUNT, ADDRESS).close();

    assertThat(log.text()).containsOnlyOnce(JOINED);
  }

  @Test
  void aChosenWaitDoesNotEndEarly() {
    Consumer<ConfigurableApplicationContext> runner =
        context -> {
          assertThatThrownBy(() -> context.getBean(Shards.class).call(0, () -> 1))
              .hasMessageContaining("routed");
          assertThat(log.text()).doesNotContain(JOINED);
        };

    start(runner, "a", COUNT, ADDRESS, WHEN_READY).close();
  }

  @Test
  void aReadyReplicaJoinsOnlyWhenItCampaigns() {
    try (Replica a = start(_ -> {}, "a", COUNT, WHEN_READY, "incumbent.campaign=false")) {
      assertThat(log.text()).doesNotContain(JOINED);

      a.bean(CampaignSwitch.class).switchOn();

      Await.until(() -> owned(a) == 4);
    }
  }

  @Test
  void aWrongCountFailsTheStartBeforeTheReplicaIsReady() {
    try (Replica a = start(_ -> {}, "a", COUNT)) {
      Await.until(() -> owned(a) == 4);
      assertThat(states).contains(ACCEPTING_TRAFFIC);
      states.clear();

      assertThatThrownBy(() -> start(_ -> {}, "b", "incumbent.shards.routed.count=8", WHEN_READY))
          .hasStackTraceContaining("into 4 shards, but this member into 8");
      assertThat(states).doesNotContain(ACCEPTING_TRAFFIC);
    }
  }

  @Test
  void aRebalanceDelayHoldsShardsBackUntilTheirOwnerDrains() {
    String delay = "incumbent.shards.routed.rebalance-delay=5m";
    String other = "incumbent.shards.undelayed.count=4";
    try (Replica a = start(_ -> {}, "a", COUNT, delay, other)) {
      Await.until(() -> owned(a) == 4);
      try (Replica b = start(_ -> {}, "b", COUNT, delay, other)) {
        Await.until(() -> b.bean("undelayedShards", Shards.class).owned().size() == 2);
        Await.until(() -> a.bean("undelayedShards", Shards.class).status().unowned() == 0);
        assertThat(owned(a)).isEqualTo(4);

        a.stop();

        Await.until(() -> owned(b) == 4);
      }
    }
  }

  private static int owned(Replica replica) {
    return replica.bean("routedShards", Shards.class).owned().size();
  }

  private Replica start(
      Consumer<ConfigurableApplicationContext> runner, String name, String... properties) {
    List<String> all = new ArrayList<>(List.of(properties));
    all.add("incumbent.coordinator=" + coordinator.uri());
    all.add("incumbent.ttl=1m");
    all.add("logging.level.dev.incumbent.shards=info");
    return Replica.start(
        context -> {
          ApplicationRunner bean = _ -> runner.accept(context);
          ((GenericApplicationContext) context).registerBean(ApplicationRunner.class, () -> bean);
          context.addApplicationListener(event -> {
            if (event instanceof AvailabilityChangeEvent<?> change) {
              states.add(change.getState());
            }
          });
        },
        List.of(Relay.class),
        name,
        url,
        all.toArray(String[]::new));
  }

  static class Relay {
    @PerShard("routed")
    public void relay() {}
  }
}
