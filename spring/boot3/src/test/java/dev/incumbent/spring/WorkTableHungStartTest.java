package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.internal.shards.PerShardPostProcessor;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.event.EventListener;

/**
 * Row: the work's start hangs.
 *
 * <p>Needs a new mechanism: {@code lead} has no start that is separate from its work. The first
 * call of a method or a job has no earlier duration to compare with, so only a job's {@code
 * timeout} ends it.
 */
class WorkTableHungStartTest extends WorkTable {
  private static final Duration MINUTE = Duration.ofSeconds(61);
  private static final Consumer<BeanFactory> HANG = it -> it.getBean(Work.class).hang();

  @ParameterizedTest
  @EnumSource(names = {"LEADER_ONLY", "COMPONENT"})
  void l6_aListenerThatHangsIsNamedAfterAMinute(WorkKind kind) {
    Replica a = start("a", kind, _ -> {}, List.of(Cache.class));

    assertSlow(a, "slow work: Cache.load() has been handling LeadershipStarted");
    awaitCalls(a, 1);
  }

  @Test
  void l6_soIsOneBehindAProxy() {
    assertSlow(
        start("a", List.of(ProxiedCache.class)),
        "slow work: ProxiedCache.load() has been handling LeadershipStarted");
  }

  @Test
  void l6_soIsAListenerOfTheEnd() {
    Replica a = start("a", WorkKind.LEADER_ONLY, _ -> {}, List.of(Flush.class));
    awaitCalls(a, 1);
    coordinator.revoke("work");

    assertSlow(a, "slow work: Flush.flush() has been handling LeadershipEnded");
  }

  @Test
  void l6_soIsAComponent() {
    assertSlow(
        start("a", WorkKind.COMPONENT, HANG, List.of()),
        "slow work: LeaderLifecycle 'workOnLeader' has been starting");
  }

  @Test
  void aShardsFirstRunGetsAWarning() {
    Replica a = start("a", WorkKind.PER_SHARD, HANG, List.of());
    a.bean(Work.class).awaitHang();

    a.bean(PerShardPostProcessor.class).check(System.nanoTime() + MINUTE.toNanos());

    assertThat(warnings("ShardPoller.poll() has been running for shard")).hasSize(1);
  }

  private void assertSlow(Replica replica, String problem) {
    replica.bean(Work.class).awaitHang();
    assertThat(problems(replica)).isEmpty();
    assertThat(problemsAfter(MINUTE, replica)).singleElement().asString().startsWith(problem);

    released.complete(null);
    Await.until(() -> problemsAfter(MINUTE, replica).isEmpty());
  }

  static class Cache {
    @Autowired private Work work;

    @EventListener(LeadershipStarted.class)
    void load() {
      work.hang();
    }
  }

  static class ProxiedCache {
    @Autowired private Work work;

    @EventListener(LeadershipStarted.class)
    @LeaderOnly("work")
    public void load() {
      work.hang();
    }
  }

  static class Flush {
    @Autowired private Work work;

    @EventListener(LeadershipEnded.class)
    void flush() {
      work.hang();
    }
  }
}
