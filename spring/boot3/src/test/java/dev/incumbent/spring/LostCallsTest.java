package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.event.EventListener;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.web.ServletTestExecutionListener;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** A skipped {@code @LeaderOnly} call is rejected only if the application's setup loses it. */
@Tag("spring")
@Isolated
class LostCallsTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String database = Replica.memory(UUID.randomUUID().toString());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(String name, Class<?>... beans) {
    return Replica.start(
        List.of(beans), name, database, "incumbent.coordinator=" + coordinator.uri());
  }

  private Replica startLeader(Class<?>... beans) {
    Replica leader = start("a", beans);
    leader.awaitLeading();
    return leader;
  }

  private static void send(Replica replica, String channel) {
    replica.bean(channel, MessageChannel.class).send(new GenericMessage<>(channel));
  }

  private static List<WorkProblem> problems(Replica replica) {
    return replica.bean(Incumbent.class).coordinator().problems();
  }

  private static void assertMisuse(Replica replica, String... cause) {
    assertThat(problems(replica)).hasSize(1);
    WorkProblem problem = problems(replica).getFirst();
    assertThat(problem.kind()).isEqualTo(WorkProblem.Kind.MISUSE);
    assertThat(problem.name()).isEqualTo("job");
    assertThat(problem.cause()).contains(cause);
    assertThat(replica.bean(ReplicaStatus.class).healthStatus()).isEqualTo("UP");
  }

  @Test
  void l6_rejectsAListenerWithoutBroadcastEvenIfItReturnsAValue() {
    assertThatThrownBy(() -> start("a", Quotes.class))
        .rootCause()
        .hasMessageContainingAll("Quotes.quote() has @ServiceActivator", "broadcast = true");
  }

  @Test
  void doesNotReportABroadcastAScheduledCallOrAnOrdinaryCallThatThrows() {
    try (Replica leader = startLeader(Listeners.class);
        Replica standby = start("b", Listeners.class)) {
      send(leader, "prices");
      send(standby, "prices");
      standby.bean(Listeners.class).poll();
      assertThatThrownBy(standby.bean(Listeners.class)::count)
          .isInstanceOf(NotLeadingException.class);

      assertThat(leader.bean(Listeners.class).handled()).containsExactly("prices");
      assertThat(standby.bean(Listeners.class).handled()).isEmpty();
      assertThat(problems(standby)).isEmpty();
    }
  }

  @Test
  void l6_rejectsACallWhileBeansAreCreated() {
    assertThatThrownBy(() -> start("a", Cache.class, EarlyLoader.class))
        .rootCause()
        .isInstanceOf(NotLeadingException.class)
        .hasMessageContainingAll("Cache.load() did not run", "ApplicationRunner");
  }

  @Test
  void l6_onlyReportsAnEarlyCallOfAMethodThatSpringCallsToo() {
    try (Replica only = start("a", Cache.class, EarlyCaller.class)) {
      assertMisuse(only, "Cache.on() did not run", "before the application had started");
      assertThat(log.text())
          .containsOnlyOnce("Cache.on() did not run")
          .containsOnlyOnce("Cache.refresh() did not run");
    }
  }

  private static void inRequest(MockHttpServletRequest request, Runnable handler) {
    RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
    try {
      handler.run();
    } finally {
      RequestContextHolder.resetRequestAttributes();
    }
  }

  @Test
  void l6_aStandbyFailsARequestWhoseCallItWouldSkip() {
    try (Replica leader = startLeader(Cache.class, Listeners.class);
        Replica standby = start("b", Cache.class, Listeners.class)) {
      inRequest(
          new MockHttpServletRequest(),
          () -> {
            leader.bean(Cache.class).load();
            assertThatThrownBy(standby.bean(Cache.class)::load)
                .isInstanceOf(NotLeadingException.class)
                .hasMessageContaining("Cache.load() did not run for a request");
            standby.bean(Cache.class).refresh();
            standby.bean(Listeners.class).price("broadcast");
          });

      standby.bean(Cache.class).load();
      standby.context().publishEvent("outside a request");
      var ofTest = new MockHttpServletRequest();
      ofTest.setAttribute(ServletTestExecutionListener.CREATED_BY_THE_TESTCONTEXT_FRAMEWORK, true);
      inRequest(ofTest, standby.bean(Cache.class)::load);
      assertThat(problems(standby)).isEmpty();

      inRequest(new MockHttpServletRequest(), () -> standby.context().publishEvent("changed"));
      assertMisuse(standby, "Cache.on() did not run for a request", "broadcast = true");
    }
  }

  @Test
  void l6_reportsTheAsyncCallsOfARequestThatAStandbyDrops() throws Exception {
    try (Replica _ = startLeader(Cache.class, Mails.class);
        Replica standby = start("b", Cache.class, Mails.class)) {
      Mails mails = standby.bean(Mails.class);
      Cache cache = standby.bean(Cache.class);
      Await.answer(mails.run(cache::load));
      assertThat(problems(standby)).isEmpty();

      inRequest(new MockHttpServletRequest(), mails::send);
      Await.until(() -> !problems(standby).isEmpty());
      assertMisuse(standby, "Mails.send() did not run for a request");

      inRequest(new MockHttpServletRequest(), () -> mails.run(cache::load).join());
      assertThat(problems(standby)).hasSize(2);
    }
  }

  @EnableAsync
  static class Mails {
    @Async
    @LeaderOnly("job")
    public void send() {}

    @Async
    public CompletableFuture<Boolean> run(Runnable task) {
      task.run();
      return CompletableFuture.completedFuture(true);
    }
  }

  static class EarlyLoader {
    EarlyLoader(Cache cache) {
      cache.load();
    }
  }

  @EnableScheduling
  static class Cache {
    @LeaderOnly("job")
    public void load() {}

    @EventListener
    @LeaderOnly("job")
    public void on(String event) {}

    @Scheduled(fixedDelay = 60_000)
    @LeaderOnly("job")
    public void refresh() {}
  }

  static class EarlyCaller {
    EarlyCaller(Cache cache) {
      for (int i = 0; i < 2; i++) {
        cache.on("changed");
        cache.refresh();
      }
    }
  }

  @EnableIntegration
  @EnableScheduling
  static class Listeners {
    private final List<String> handled = new CopyOnWriteArrayList<>();

    List<String> handled() {
      return handled;
    }

    @ServiceActivator(inputChannel = "prices")
    @LeaderOnly(value = "job", broadcast = true)
    public void price(String message) {
      handled.add(message);
    }

    @LeaderOnly("job")
    public int count() {
      return handled.size();
    }

    @ServiceActivator(inputChannel = "hints")
    @Scheduled(cron = "@yearly")
    @LeaderOnly("job")
    public void poll() {}
  }

  static class Quotes {
    @ServiceActivator(inputChannel = "quotes")
    @LeaderOnly("job")
    public String quote(String message) {
      return message;
    }
  }
}
