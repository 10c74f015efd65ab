package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.core.JdbcTemplate;

/** A Spring Integration poller that is bound to an election. */
@Tag("spring")
class PollerLifecycleTest {
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("poller" + UUID.randomUUID());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(Class<?> application) {
    return Replica.start(
        List.of(application),
        "a",
        url,
        "incumbent.coordinator=" + coordinator.uri(),
        "incumbent.ttl=1m");
  }

  @Test
  void s3_theHandlerAndThePollersOwnAdviceAreFenced() {
    try (Replica a = start(Bound.class)) {
      Flow flow = a.bean(Flow.class);
      flow.input.add("current");
      Await.until(() -> flow.results.size() == 1);

      a.pause(coordinator);
      flow.input.add("stale");

      Await.until(() -> flow.results.size() == 2);
      assertThat(flow.results).first().isEqualTo("current");
      assertThat(flow.results).last().isInstanceOf(StaleTokenException.class);
      assertThat(flow.adviceHadLeadership).isTrue();
    }
  }

  @Test
  void s5_aRunningPollFinishesWithoutAnInterruptAndNoOtherStarts() throws Exception {
    try (Replica a = start(Bound.class)) {
      Flow flow = a.bean(Flow.class);
      flow.mayContinue = new CompletableFuture<>();
      flow.input.addAll(List.of("first", "second"));
      Await.until(() -> flow.input.size() == 1);

      var drained = a.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
      assertThatThrownBy(() -> drained.get(500, TimeUnit.MILLISECONDS));
      flow.mayContinue.complete(null);

      Await.answer(drained);
      assertThat(flow.results).containsExactly("first");
      assertThat(flow.input).containsExactly("second");
      assertThat(a.bean("source", Lifecycle.class).isRunning()).isFalse();

      a.bean(CampaignSwitch.class).switchOn();
      Await.until(() -> flow.results.contains("second"));
    }
  }

  @Test
  void s3_aSwallowedRejectionFailsThePollInsideItsAdvice() throws Exception {
    try (Replica a = start(Bound.class)) {
      Flow flow = a.bean(Flow.class);
      a.awaitLeading();
      a.pause(coordinator);
      flow.input.add("stale");

      assertThat(Await.answer(flow.adviceSaw)).isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void rejectsAWholeFlow() {
    assertThatThrownBy(() -> start(WholeFlow.class))
        .hasStackTraceContaining("Bind its first endpoint instead");
  }

  @EnableIntegration
  static class Flow {
    final Queue<String> input = new ConcurrentLinkedQueue<>();
    final Queue<Object> results = new ConcurrentLinkedQueue<>();
    volatile CompletableFuture<Void> mayContinue = CompletableFuture.completedFuture(null);
    final CompletableFuture<Exception> adviceSaw = new CompletableFuture<>();
    volatile boolean adviceHadLeadership;
    @Autowired JdbcTemplate jdbc;

    @Bean
    IntegrationFlow flow() {
      jdbc.execute("CREATE TABLE entry (what VARCHAR(20))");
      MethodInterceptor advice =
          poll -> {
            adviceHadLeadership = CurrentLeadership.find().isPresent();
            try {
              return poll.proceed();
            } catch (RuntimeException e) {
              adviceSaw.complete(e);
              throw e;
            }
          };
      return IntegrationFlow.fromSupplier(
              input::poll,
              it ->
                  it.id("source")
                      .autoStartup(false)
                      .poller(Pollers.fixedDelay(20).maxMessagesPerPoll(-1).advice(advice)))
          .handle(message -> save(message.getPayload()))
          .get();
    }

    private void save(Object what) {
      try {
        mayContinue.get();
        jdbc.update("INSERT INTO entry VALUES (?)", what);
        results.add(what);
      } catch (Exception e) {
        results.add(e);
      }
    }
  }

  static class Bound extends Flow {
    @Bean
    LeaderLifecycle sourceOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("job", () -> beans.getBean("source", Lifecycle.class));
    }
  }

  static class WholeFlow extends Flow {
    @Bean
    LeaderLifecycle flowOnLeader(IntegrationFlow flow) {
      return LeaderLifecycle.of("job", (Lifecycle) flow);
    }
  }
}
