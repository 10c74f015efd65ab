package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.ClientAction.Availability;
import dev.incumbent.election.CoordinatorHealth.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** S-10: the log and the observers follow the cause of an outage. */
final class HealthNotifierTest {
  private volatile long nanos;
  private volatile String trouble = "";
  private final HealthNotifier health =
      new HealthNotifier(new Clocks(() -> nanos, () -> 0), new SlowCallbacks(), () -> trouble);

  @Test
  void s10_logsOnlyTheCausesAfterARefusalThatIsAlreadyLogged() {
    trouble = "refused";
    health.changed(new Availability(State.UNREACHABLE, "refused", false));
    assertThat(linesOver(30, _ -> "refused")).isEmpty();
    health.changed(new Availability(State.UNREACHABLE, "untrusted", false));
    assertThat(linesOver(300, _ -> "untrusted"))
        .containsExactly("elections are unavailable: untrusted");
  }

  @Test
  void s10_followsAStoreThatFailsAfterItHasWorked() throws Exception {
    health.changed(new Availability(State.DEGRADED, "silent", false));
    assertThat(linesOver(30, _ -> "refused"))
        .containsExactly("elections are unavailable: silent: refused");
    var first = new CompletableFuture<String>();
    var next = new CompletableFuture<String>();
    var observation = health.observe(it -> (first.isDone() ? next : first).complete(it.why()));
    assertThat(first.get(1, TimeUnit.MINUTES)).endsWith("refused");
    assertThat(linesOver(30, _ -> "untrusted")).hasSize(1);
    assertThat(next.get(1, TimeUnit.MINUTES)).endsWith("untrusted");
    observation.close();
  }

  @Test
  void s10_logsAnEverChangingCauseOnceAMinute() {
    health.changed(new Availability(State.DEGRADED, "silent", false));
    assertThat(linesOver(70, second -> "port " + second)).hasSize(3);
    assertThat(linesOver(600, second -> "port " + second)).hasSize(10);
  }

  @Test
  void doesNotCountAPauseOfThisProcessTowardsAnOutage() {
    health.changed(new Availability(State.DEGRADED, "silent", false));
    long pauseNanos = TimeUnit.MINUTES.toNanos(1);
    nanos += pauseNanos;
    health.skip(pauseNanos);
    assertThat(linesOver(9, _ -> "")).isEmpty();
    assertThat(linesOver(2, _ -> "")).hasSize(1);
  }

  @Test
  void logsNothingForASlowStartOrShortOutages() {
    assertThat(linesOver(20, _ -> "")).isEmpty();
    for (State state : List.of(State.DEGRADED, State.AVAILABLE, State.DEGRADED, State.CLOSED)) {
      health.changed(new Availability(state, "why", false));
      assertThat(linesOver(9, _ -> "")).isEmpty();
      assertThat(health.isInLoggedOutage()).isFalse();
    }
  }

  private List<String> linesOver(int seconds, IntFunction<String> cause) {
    List<String> lines = new ArrayList<>();
    long start = nanos;
    for (int second = 1; second <= seconds; second++) {
      nanos = start + TimeUnit.SECONDS.toNanos(second);
      trouble = cause.apply(second);
      health.takeNewCause().ifPresent(lines::add);
    }
    return lines;
  }
}
