package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.testing.Await;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;

/**
 * Row: it is the application's only work. The JVM exits when it has only daemon threads.
 *
 * <p>By design, {@code lead} does not keep the JVM alive: its caller waits for the candidacy.
 */
class WorkTableOnlyWorkTest extends WorkTable {
  private static final String NO_ELECTION = "nothing names an election";

  private final Set<Thread> before = Thread.getAllStackTraces().keySet();

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEAD")
  void l6_keepsTheJvmAliveUntilTheContextCloses(WorkKind kind) {
    Replica a = start("a", kind);
    awaitCalls(a, 1);
    assertThat(newUserThreads()).isNotEmpty();

    a.stop();

    Await.until(() -> "no thread in " + newUserThreads(), () -> newUserThreads().isEmpty());
  }

  @Test
  void l6_soDoesAComponentOnAStandby() {
    var _ = coordinator.connect().lead("work", it -> it.stopSignal().await());
    var leadership = coordinator.awaitLeadership("work");

    start("b", WorkKind.COMPONENT);

    assertThat(leadership.stopSignal().cause()).isEmpty();
    assertThat(newUserThreads()).isNotEmpty();
  }

  @Test
  void aComponentDoesSoOnlyOnceTheReplicaCampaigns() {
    Replica a = start("a", WorkKind.COMPONENT, "incumbent.campaign=false");
    assertThat(newUserThreads()).isEmpty();

    a.bean(CampaignSwitch.class).switchOn();

    assertThat(newUserThreads()).isNotEmpty();
  }

  @Test
  void aFailedStartLetsTheJvmExit() {
    assertThatThrownBy(() -> start("a", WorkKind.COMPONENT, _ -> {}, List.of(Failing.class)))
        .hasMessageContaining("no input");

    Await.until(() -> newUserThreads().isEmpty());
  }

  @Test
  void leadRunnersAndLocksLetItExit() {
    Replica a = start("a", WorkKind.LEAD, _ -> {}, List.of(Runner.class));
    awaitCalls(a, 1);

    assertThat(newUserThreads()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l6_listenersGetAWarningUnlessAMethodOrComponentNamesAnElection(WorkKind kind) {
    start("a", kind, _ -> {}, List.of(Listener.class));

    boolean hasEvents = kind == WorkKind.LEADER_ONLY || kind == WorkKind.COMPONENT;
    assertThat(warnings(NO_ELECTION)).hasSize(hasEvents ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(classes = {Listener.class, ListenerBean.class})
  void l6_soDoListenersAlone(Class<?> listener) {
    start("a", List.of(listener));

    assertThat(warnings(NO_ELECTION)).hasSize(1);
  }

  @Test
  void aListenerOfEveryEventDoesNot() {
    start("a", List.of(Audit.class));

    assertThat(warnings("")).isEmpty();
  }

  private List<String> newUserThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> !it.isDaemon() && !before.contains(it))
        .map(Thread::getName)
        .toList();
  }

  static class Runner implements ApplicationRunner {
    @Override
    @LeaderOnly("import")
    @ClusterLock(name = "orders")
    public void run(ApplicationArguments arguments) {}
  }

  static class Failing implements ApplicationRunner {
    @Override
    public void run(ApplicationArguments arguments) {
      throw new IllegalStateException("no input");
    }
  }

  static class Listener {
    @EventListener
    void started(LeadershipStarted event) {}
  }

  static class ListenerBean
      implements ApplicationListener<PayloadApplicationEvent<LeadershipEnded>> {
    @Override
    public void onApplicationEvent(PayloadApplicationEvent<LeadershipEnded> event) {}
  }

  static class Audit {
    @EventListener
    void on(Object event) {}
  }
}
