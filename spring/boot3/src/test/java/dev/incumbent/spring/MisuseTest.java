package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.internal.Misuses;
import dev.incumbent.micrometer.LeadershipAccessor;
import dev.incumbent.spring.PropagationTest.Work;
import dev.incumbent.spring.PropagationTest.Writer;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import io.micrometer.context.ContextRegistry;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;

/** Tasks that outlive their lock or run, and other reports of the kind {@code misuse}. */
@Tag("spring")
@Tag("ci")
@Isolated
class MisuseTest {
  private static final String[] ADVICE = {"outlived", "Await", "CurrentLeadership.runDetached"};

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();

  @AfterEach
  void cleanUp() {
    coordinator.close();
    ContextRegistry.getInstance().removeThreadLocalAccessor(LeadershipAccessor.KEY);
  }

  private Replica start(Class<?> beans, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(
        List.of(
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.ttl=1m",
            "incumbent.propagate-leadership=true"));
    return Replica.start(
        List.of(beans, Receipts.class),
        "a",
        Replica.memory("tasks" + UUID.randomUUID()),
        all.toArray(String[]::new));
  }

  private static List<String> misuses(Replica replica, String name) {
    return replica.bean(Incumbent.class).coordinator().problems().stream()
        .filter(it -> it.kind() == WorkProblem.Kind.MISUSE && it.name().equals(name))
        .map(WorkProblem::cause)
        .toList();
  }

  @Test
  void s3_aTaskThatOutlivesItsLockIsRejectedAndReportedOnce() {
    try (Replica a = start(Orders.class)) {
      for (int id = 0; id < 3; id++) {
        var receipt = new CompletableFuture<Integer>();
        a.bean(Orders.class).pay(id, lock -> a.bean(Receipts.class).sendAfter(lock, receipt));
        assertThatThrownBy(receipt::join)
            .cause()
            .isInstanceOf(LeadershipLostException.class)
            .hasMessageContainingAll(ADVICE);
      }
      assertThat(misuses(a, "orders/lock/*")).singleElement().asString().contains(ADVICE);
      assertThat(log.text()).containsOnlyOnce("outlived");
    }
  }

  @Test
  void aRejectionByTheNextHoldersClaimHasTheSameAdvice() {
    try (Replica a = start(Orders.class)) {
      var held = new CompletableFuture<Leadership>();
      a.bean(Orders.class).pay(1, held::complete);
      Leadership lock = held.join();
      Await.until(() -> lock.remaining().isZero());
      var claimed =
          new FenceState(
              "orders", lock.space(), lock.token().value() + 1, "next", Optional.empty());
      Supplier<String> rejection =
          () -> claimed.findRejection(WriterIdentity.of(lock)).orElseThrow().message();

      assertThat(rejection.get()).as("outside a task").doesNotContain(ADVICE);
      lock.executor(Runnable::run).execute(() -> assertThat(rejection.get()).contains(ADVICE));
    }
  }

  @Test
  void s3_aTaskThatOutlivesItsRunIsRejectedAndReported() {
    try (Replica a = start(Billing.class)) {
      assertThatThrownBy(() -> Await.answer(a.bean(Billing.class).receipt()))
          .hasMessageContainingAll(ADVICE);
      assertThat(misuses(a, "job/bill")).singleElement().asString().contains(ADVICE);
    }
  }

  @Test
  void anAwaitedOrDetachedTaskWrites() {
    try (Replica a = start(Orders.class)) {
      var receipt = new CompletableFuture<Integer>();
      a.bean(Orders.class)
          .pay(
              1,
              lock -> {
                CurrentLeadership.runDetached(
                    () -> a.bean(Receipts.class).sendAfter(lock, receipt));
                assertThat(CurrentLeadership.find()).contains(lock);
                assertThat(a.bean(Writer.class).write().join()).isEqualTo(1);
              });
      assertThat(receipt.join()).isEqualTo(1);
      assertThat(misuses(a, "orders/lock/*")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsATaskThatOutlastsAFailoverOrHandOver(boolean isPlanned) throws Exception {
    try (Replica a = start(Work.class)) {
      a.awaitLeading();
      Leadership leadership = a.leadership();
      var receipt = new CompletableFuture<Integer>();
      leadership
          .executor(Runnable::run)
          .execute(() -> a.bean(Receipts.class).sendAfter(leadership, receipt));
      if (isPlanned) {
        Await.answer(a.bean(CampaignSwitch.class).switchOff());
      } else {
        a.revoke();
      }
      // The revoked replica is elected again, and may claim the fence before the task writes.
      assertThatThrownBy(receipt::join)
          .cause()
          .isInstanceOfAny(LeadershipLostException.class, StaleTokenException.class);
      assertThat(misuses(a, "job")).singleElement().asString().contains("A task was rejected");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Orders.class, Billing.class})
  void listsAtMost100ReportsInAnApplicationWithoutElections(Class<?> beans) {
    try (Replica a = start(beans, "spring.reactor.context-propagation=limited")) {
      IntStream.range(0, 300)
          .forEach(
              i -> a.bean(LeaderElections.class).misuses().report("many", "cause <" + i / 2 + ">"));
      assertThat(misuses(a, "many")).hasSize(100);
      assertThat(log.text()).containsOnlyOnce("cause <99>").doesNotContain("cause <100>");
    }
  }

  @Test
  void doesNotMaskTheCauseOfARepeatedReportAgain() {
    Misuses misuses = new Misuses(LeaderOnly.class.getPackageName());
    misuses.reportOncePer("relay", "job", "first");
    String cause = "password=secret ".repeat(10_000);
    var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();

    misuses.reportOncePer("relay", "job", cause);

    // Masking would copy the text.
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(cause.length());
    assertThat(misuses.problems()).extracting(it -> it.cause()).containsExactly("first");
  }

  @Test
  void keepsAReportFromBeforeTheStartAcrossARestart() {
    try (Replica a = start(Early.class, "spring.reactor.context-propagation=limited")) {
      assertThat(misuses(a, "early")).containsExactly("it's {0} password=***");
      assertThat(log.text()).containsOnlyOnce("it's {0} password=***");
      a.context().stop();
      a.context().start();
      assertThat(misuses(a, "early")).hasSize(1);
    }
  }

  @Test
  void logsOtherFindingsOncePerApplicationUnderTheirOwnLoggers() {
    for (int application = 0; application < 2; application++) {
      try (Replica a = start(Harmless.class, "spring.reactor.context-propagation=limited")) {
        a.bean(Harmless.class).bill();
        a.bean(Harmless.class).bill();
        assertThat(BeanTableTest.misuses(a.context())).isEmpty();
      }
    }
    assertThat(log.text().lines().filter(it -> it.contains("Harmless.bill() was called directly")))
        .hasSize(2)
        .allMatch(it -> it.contains("WARN") && it.contains("spring.ClusterJob "));
    assertThat(log.text().lines().filter(it -> it.contains("it runs on every replica")))
        .hasSize(2)
        .allMatch(it -> it.contains("WARN") && it.contains("spring.ClusterLock "));
  }

  static class Harmless {
    @ClusterJob(name = "bill", cron = "-")
    public void bill() {}

    @Scheduled(cron = "-")
    @ClusterLock(name = "relay")
    public void relay() {}
  }

  static class Early {
    Early(LeaderElections elections) {
      elections.misuses().report("early", "it's {0} password=secret");
    }
  }

  @EnableAsync
  @Import(Writer.class)
  static class Receipts {
    @Autowired JdbcTemplate jdbc;

    @Async
    public void sendAfter(Leadership leadership, CompletableFuture<Integer> receipt) {
      Await.until(() -> leadership.remaining().isZero());
      var _ =
          receipt.completeAsync(
              () -> jdbc.update("INSERT INTO entry VALUES ('receipt')"), Runnable::run);
    }
  }

  static class Orders {
    @ClusterLock(name = "orders", key = "#p0", waitFor = "1m")
    public void pay(long id, Consumer<Leadership> body) {
      body.accept(CurrentLeadership.find().orElseThrow());
    }
  }

  static class Billing {
    private final CompletableFuture<Integer> receipt = new CompletableFuture<>();
    @Autowired Receipts receipts;

    public CompletableFuture<Integer> receipt() {
      return receipt;
    }

    @ClusterJob(name = "bill", cron = "* * * * * *")
    public void bill() {
      receipts.sendAfter(CurrentLeadership.find().orElseThrow(), receipt);
    }
  }
}
