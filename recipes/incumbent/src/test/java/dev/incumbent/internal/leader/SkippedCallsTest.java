package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Without a scheduler all calls run in order, so the last one shows that the others are over. */
class SkippedCallsTest {
  private static final LeaderOnlyMethod JOB = method("job", CatchUp.SCHEDULED);
  private static final LeaderOnlyMethod RUNNER = method("runner", CatchUp.STARTUP);

  private final AtomicLong nanos = new AtomicLong();
  private final SkippedCalls calls =
      new SkippedCalls(Optional::empty, nanos::get, System.getLogger("test"));
  private final Queue<String> runs = new ConcurrentLinkedQueue<>();
  private final Object bean = new Object();

  private static LeaderOnlyMethod method(String name, CatchUp catchUp) {
    return new LeaderOnlyMethod(
        name, "e", Schedule.ON, true, true, catchUp, Timing.NONE, Optional.empty(), List.of());
  }

  private void catchUp() {
    calls.keep(new Object(), JOB, () -> runs.add("last"));
    calls.catchUp();
    Await.until(() -> runs.contains("last"));
  }

  @Test
  void afterAnHourOnlyJobsCatchUp() {
    calls.keep(bean, RUNNER, () -> runs.add("runner"));
    calls.keep(bean, JOB, () -> runs.add("job"));
    nanos.set(Duration.ofHours(1).toNanos());
    catchUp();
    assertThat(runs).containsExactly("job", "last");
  }

  @Test
  void stoppedCallsCatchUpAfterAnHourAndDoNotWaitForEachOther() {
    calls.keepStopped(bean, RUNNER, () -> Await.until(() -> runs.contains("second")));
    calls.keepStopped(new Object(), RUNNER, () -> runs.add("second"));
    nanos.set(Duration.ofHours(1).toNanos());
    catchUp();
    assertThat(runs).containsExactly("second", "last");
  }

  @Test
  void onlyTheLatestCallOfEachBeanIsKept() {
    calls.keep(bean, JOB, () -> runs.add("first"));
    calls.keep(bean, JOB, () -> runs.add("second"));
    catchUp();
    assertThat(runs).containsExactly("second", "last");
  }

  @Test
  void aNewerCallReplacesTheKeptOne() {
    calls.keep(bean, RUNNER, () -> runs.add("runner"));
    calls.keep(bean, JOB, () -> runs.add("job"));
    calls.forget(bean, RUNNER);
    calls.awaitTurn(bean, JOB);
    catchUp();
    assertThat(runs).containsExactly("last");
  }
}
