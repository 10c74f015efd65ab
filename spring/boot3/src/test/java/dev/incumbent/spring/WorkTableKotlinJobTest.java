package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import kotlinx.coroutines.CompletableJob;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.JobKt;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Beside the rows: a method returns Kotlin's {@code Job}, as {@code = scope.launch { … }} does. */
class WorkTableKotlinJobTest extends WorkTable {
  @ParameterizedTest
  @ValueSource(classes = {Launching.class, LaunchingLock.class})
  void aLeaderOnlyOrLockedMethodIsRejected(Class<?> bean) {
    assertThatThrownBy(() -> start("a", List.of(bean)))
        .rootCause()
        .hasMessageContainingAll(bean.getSimpleName(), "returns a Kotlin Job", "runBlocking");
  }

  @ParameterizedTest
  @ValueSource(classes = {LaunchingShard.class, LaunchingJob.class})
  void aShardOrJobMethodMustBeVoid(Class<?> bean) {
    assertThatThrownBy(() -> start("a", List.of(bean))).hasStackTraceContaining(" void");
  }

  @ParameterizedTest
  @ValueSource(classes = {Flowing.class, FlowingLock.class})
  void aFlowIsRejectedWithoutReactor(Class<?> bean) {
    assertThatThrownBy(() -> start("a", List.of(bean)))
        .rootCause()
        .hasMessageContainingAll(bean.getSimpleName(), "its Flow continues after that");
  }

  static class Flowing {
    @LeaderOnly("work")
    public Flow<String> relay() {
      return FlowKt.emptyFlow();
    }
  }

  static class FlowingLock {
    @ClusterLock(name = "orders")
    public Flow<String> pay() {
      return FlowKt.emptyFlow();
    }
  }

  static class Launching {
    @LeaderOnly("work")
    public Job relay() {
      return JobKt.Job((Job) null);
    }
  }

  static class LaunchingLock {
    @ClusterLock(name = "orders")
    public CompletableJob pay() {
      return JobKt.Job((Job) null);
    }
  }

  static class LaunchingShard {
    @PerShard("work")
    public Job poll() {
      return JobKt.Job((Job) null);
    }
  }

  static class LaunchingJob {
    @ClusterJob(name = "work", cron = "-")
    public Job run() {
      return JobKt.Job((Job) null);
    }
  }
}
