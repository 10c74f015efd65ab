package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.internal.leader.WorkWatch;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;

/** A bean that is bound to an election follows its leader. */
@Tag("spring")
@Isolated
class LeaderLifecycleTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("lifecycle" + UUID.randomUUID());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(String name, Class<?> application, String... properties) {
    return Replica.start(
        List.of(application),
        name,
        url,
        Stream.concat(
                Stream.of("incumbent.coordinator=" + coordinator.uri()), Stream.of(properties))
            .toArray(String[]::new));
  }

  private Replica startLeader(String... properties) {
    Replica replica = start("a", Application.class, properties);
    Await.until(feed(replica)::isRunning);
    return replica;
  }

  private static Feed feed(Replica replica) {
    return replica.bean(Feed.class);
  }

  private static void awaitProblem(Replica replica, Kind kind, String cause) {
    var client = replica.bean(Incumbent.class).coordinator();
    Await.until(
        () -> cause + " in " + client.problems(),
        () ->
            client.problems().stream()
                .anyMatch(it ->
                    it.kind() == kind && it.name().equals("feed") && it.cause().contains(cause)));
  }

  @Test
  void s4_startsAfterTheClaimAndFollowsARollingDeployment() {
    try (Replica a = startLeader();
        Replica b = start("b", Application.class)) {
      Feed first = feed(a);
      assertThat(feed(b).calls).isEmpty();

      a.stop();

      Await.until(feed(b)::isRunning);
      assertThat(first.calls).containsExactly("start with 1, claimed 1", "stop with 1");
      assertThat(feed(b).calls).containsExactly("start with 2, claimed 2");
    }
  }

  @Test
  void s5_theReleaseWaitsForAnAsynchronousStop() throws Exception {
    try (Replica a = startLeader();
        Replica b = start("b", Application.class)) {
      feed(a).mayStop = new CompletableFuture<>();
      var drained = a.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
      Await.until(() -> feed(a).calls.size() == 2);

      assertThatThrownBy(() -> drained.get(500, TimeUnit.MILLISECONDS));
      assertThat(feed(b).calls).isEmpty();

      feed(a).mayStop.complete(null);
      Await.answer(drained);
      Await.until(feed(b)::isRunning);
      a.bean(CampaignSwitch.class).switchOn();
      b.stop();
      Await.until(feed(a)::isRunning);
    }
  }

  @Test
  void s5_abandonsTheLeadershipOfAComponentThatDoesNotStop() {
    try (Replica a = startLeader("stop-timeout=200ms", "incumbent.ttl=4s");
        Replica b = start("b", Application.class)) {
      Leadership first = coordinator.awaitLeadership("feed");
      feed(a).mayStop = new CompletableFuture<>();
      try {
        a.bean(CampaignSwitch.class).switchOff();

        awaitProblem(a, Kind.FAILING, "LeaderLifecycle 'feedOnLeader' did not stop within 200 ms");
        Await.until(feed(b)::isRunning);
        assertThat(first.remaining()).isZero();
        awaitProblem(a, Kind.ABANDONED, "");
      } finally {
        feed(a).mayStop.complete(null);
      }
      a.bean(CampaignSwitch.class).switchOn();
      b.stop();
      Await.until(() -> feed(a).calls.size() == 3);
    }
  }

  @Test
  void s5_repeatsAStopThatThrowsBeforeItReleases() throws Exception {
    try (Replica a = startLeader()) {
      feed(a).failingStops.set(1);

      Await.answer(a.bean(CampaignSwitch.class).switchOff());

      assertThat(feed(a).isRunning()).isFalse();
      awaitProblem(a, Kind.FAILING, "failed to stop: IllegalStateException: busy");
    }
  }

  @Test
  void l6_reportsAFailedStartStopsTheOtherComponentsAndRejoins() {
    try (Replica a = start("a", FailingSecond.class)) {
      awaitProblem(
          a, Kind.FAILING, "'second' failed: IllegalStateException: no broker at x://***@");

      Feed second = a.bean(FailingSecond.class).second;
      Await.until(() -> second.isRunning() && feed(a).isRunning());
      assertThat(second.calls).containsExactly("start with 2, claimed 2");
      assertThat(feed(a).calls).last().isEqualTo("start with 2, claimed 2");
      assertThat(feed(a).ends).hasSize(1);
    }
  }

  @Test
  void l6_reportsAndRestartsAComponentThatStopsByItself() {
    try (Replica a = startLeader()) {
      feed(a).running = false;

      awaitProblem(a, Kind.FAILING, "has stopped, although this replica leads");
      Await.until(() -> feed(a).calls.contains("start with 2, claimed 2"));
    }
  }

  @Test
  void l6_reportsAStartThatHangs() {
    try (Replica a = start("a", Application.class, "incumbent.campaign=false")) {
      feed(a).mayStart = new CompletableFuture<>();
      a.bean(CampaignSwitch.class).switchOn();
      WorkWatch watch = a.bean(LeaderElections.class).watch();
      long later = TimeUnit.MINUTES.toNanos(2);
      try {
        Await.until(
            () -> watch.problems(System.nanoTime() + later).toString().contains("been starting"));
      } finally {
        feed(a).mayStart.complete(null);
      }
    }
  }

  @Test
  void restartingTheContextStartsTheComponentOnlyOnTheLeader() {
    try (Replica a = startLeader();
        Replica b = start("b", Application.class)) {
      a.context().stop();
      Await.until(feed(b)::isRunning);

      a.context().start();
      assertThat(feed(a).calls).containsExactly("start with 1, claimed 1", "stop with 1");

      b.stop();
      Await.until(feed(a)::isRunning);
    }
  }

  @Test
  void stopsTheComponentBeforeTheBeansOfLaterPhases() {
    Replica a = start("a", WithDependency.class);
    try (a) {
      Feed feed = feed(a);
      Await.until(feed::isRunning);
      feed.mayStop = new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.SECONDS);
      a.stop();
      assertThat(feed.calls).last().isEqualTo("dependency stops after it: true");
    }
  }

  @Test
  void stopsAComponentThatOtherCodeStartsOnAStandby() {
    try (Replica a = start("a", Application.class, "incumbent.campaign=false")) {
      feed(a).start();

      Await.until(() -> !feed(a).isRunning());
      assertThat(log.text()).contains("stops its component, which other code has started");
    }
  }

  @Test
  void rejectsComponentsThatCannotBeBound() {
    assertThatThrownBy(() -> start("a", Application.class, "auto-startup=true"))
        .hasStackTraceContaining("'feedOnLeader' has a component that starts automatically");
    assertThatThrownBy(() -> start("a", Missing.class))
        .hasStackTraceContaining("'missing' has no component");
    assertThatThrownBy(() -> start("a", Twice.class))
        .hasStackTraceContaining("has the same component as another one");
    assertThatThrownBy(() -> start("a", UnknownFence.class))
        .hasStackTraceContaining("There is no fence bean named 'reports'");
    assertThatThrownBy(() -> LeaderLifecycle.of("feed", () -> null).stopTimeout(Duration.ZERO))
        .hasMessageContaining("expected 1 ms to 1 day");
  }

  @Test
  void rejectsLeaderOnlyOnStart() {
    assertThatThrownBy(() -> start("a", Annotated.class))
        .hasStackTraceContaining("@LeaderOnly on Annotated.start() does not follow the leader");
  }

  static class Feed implements SmartLifecycle {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final List<EndReason> ends = new CopyOnWriteArrayList<>();
    final AtomicInteger failingStarts = new AtomicInteger();
    final AtomicInteger failingStops = new AtomicInteger();
    private final JdbcTemplate jdbc;
    private final boolean autoStartup;
    volatile CompletableFuture<Void> mayStart = CompletableFuture.completedFuture(null);
    volatile CompletableFuture<Void> mayStop = CompletableFuture.completedFuture(null);
    volatile boolean running;

    Feed(JdbcTemplate jdbc, boolean autoStartup) {
      this.jdbc = jdbc;
      this.autoStartup = autoStartup;
    }

    private static long token() {
      return CurrentLeadership.find().map(it -> it.token().value()).orElse(0L);
    }

    @Override
    public void start() {
      mayStart.join();
      if (failingStarts.getAndDecrement() > 0) {
        throw new IllegalStateException("no broker at x://user:secret@mq");
      }
      Long claimed = jdbc.queryForObject("SELECT max(token) FROM incumbent_fence", Long.class);
      calls.add("start with " + token() + ", claimed " + Optional.ofNullable(claimed).orElse(0L));
      running = true;
    }

    @Override
    public void stop() {
      throw new AssertionError("a SmartLifecycle is stopped with a callback");
    }

    @Override
    public void stop(Runnable callback) {
      if (failingStops.getAndDecrement() > 0) {
        throw new IllegalStateException("busy");
      }
      calls.add("stop with " + token());
      mayStop.thenRun(() -> running = false).thenRun(callback);
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public boolean isAutoStartup() {
      return autoStartup;
    }

    @EventListener
    void on(LeadershipEnded event) {
      ends.add(event.reason());
    }
  }

  static class Application {
    @Bean
    Feed feed(JdbcTemplate jdbc, @Value("${auto-startup:false}") boolean autoStartup) {
      return new Feed(jdbc, autoStartup);
    }

    @Bean
    LeaderLifecycle feedOnLeader(Feed feed, @Value("${stop-timeout:1m}") Duration timeout) {
      return LeaderLifecycle.of("${election:feed}", feed).stopTimeout(timeout);
    }
  }

  static class FailingSecond extends Application {
    Feed second;

    @Bean
    LeaderLifecycle second(JdbcTemplate jdbc) {
      second = new Feed(jdbc, false);
      second.failingStarts.set(1);
      return LeaderLifecycle.of("feed", second);
    }
  }

  static class WithDependency extends Application {
    @Bean
    SmartLifecycle dependency(Feed feed) {
      return new SmartLifecycle() {
        @Override
        public void start() {}

        @Override
        public void stop() {
          feed.calls.add("dependency stops after it: " + !feed.isRunning());
        }

        @Override
        public boolean isRunning() {
          return true;
        }

        @Override
        public int getPhase() {
          return DEFAULT_PHASE - 1;
        }
      };
    }
  }

  static class Missing {
    @Bean
    LeaderLifecycle missing() {
      return LeaderLifecycle.of("feed", () -> null);
    }
  }

  static class Twice extends Application {
    @Bean
    LeaderLifecycle again(Feed feed) {
      return LeaderLifecycle.of("other", feed);
    }
  }

  static class UnknownFence {
    @Bean
    LeaderLifecycle fenced(JdbcTemplate jdbc) {
      return LeaderLifecycle.of("feed", new Feed(jdbc, false)).fences("reports");
    }
  }

  static class Annotated implements Lifecycle {
    @Override
    @LeaderOnly("feed")
    public void start() {}

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }
  }
}
