package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;

/**
 * Row: the work calls a {@code @PerShard} method.
 *
 * <p>Needs a new mechanism: a call from a thread without the caller's leadership looks like a
 * request's.
 */
class WorkTablePerShardCallTest extends WorkTable {
  private static final String COUNT = "incumbent.shards.tenants.count=4";
  private static final String FIRST_CALL = "which runs only for the shards of 'tenants'";

  private final AtomicInteger thrown = new AtomicInteger();
  private volatile boolean calls;
  private final Consumer<BeanFactory> bill =
      beans -> {
        try {
          if (calls) {
            beans.getBean(Tenants.class).bill();
          }
        } catch (RuntimeException _) {
          thrown.incrementAndGet();
        }
      };

  @ParameterizedTest
  @EnumSource
  void l6_warnsAtTheFirstCallAndRejectsOneThatLeavesOutShards(WorkKind kind) {
    Replica a = start("a", kind, bill, List.of(Tenants.class), COUNT);
    awaitOwned(a, 4);
    calls = true;
    Await.until(() -> a.bean(Tenants.class).billed().size() > 4);
    assertThat(warnings(FIRST_CALL)).hasSize(1);
    assertThat(problems(a)).isEmpty();

    start("b", List.of(Tenants.class), COUNT);

    awaitProblem(a, "cannot run Tenants.bill() for every shard of 'tenants'");
    awaitCalls(a, 2);
    assertThat(problems(a)).singleElement().asString().startsWith("misuse tenants: ");
    assertThat(warnings(FIRST_CALL)).hasSize(1);
    assertThat(thrown.get() > 0).as("it throws").isEqualTo(kind != WorkKind.PER_SHARD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"has", "calls"})
  void aJobFailsBeforeItsFirstShardUnlessItsReplicaOwnsThemAll(String job) {
    Replica a = start("a", List.of(Tenants.class, Billing.class), COUNT);
    List<Integer> billed = a.bean(Tenants.class).billed();
    awaitOwned(a, 4);
    assertThat(run(a, job, 1).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(billed).containsExactly(0, 1, 2, 3);
    start("b", List.of(Tenants.class), COUNT);
    awaitOwned(a, 2);

    RunRecord run = run(a, job, 2);

    assertThat(run.state()).isEqualTo(RunState.FAILED);
    assertThat(run.detail()).contains("for every shard of 'tenants'");
    assertThat(billed).hasSize(4);
  }

  @Test
  void aJobFailsIfAShardMovesDuringItsCall() {
    Replica a = start("a", List.of(Tenants.class, Billing.class), COUNT);
    awaitOwned(a, 4);
    a.bean(Jobs.class).runNow("hangs");
    a.bean(Work.class).awaitHang();
    start("b", List.of(Tenants.class), COUNT);
    awaitOwned(a, 2);

    released.complete(null);

    assertThat(awaitRun(a, "hangs", 1).state()).isEqualTo(RunState.FAILED);
  }

  @Test
  void callsFromARequestOrTheSameGroupAreNotReported() {
    Replica a = start("a", List.of(Tenants.class, Nested.class), COUNT);
    start("b", List.of(Tenants.class), COUNT);
    Await.until(() -> a.bean(Shards.class).status().unowned() == 0);
    awaitOwned(a, 2);

    a.bean(Nested.class).bill();

    assertThat(a.bean(Tenants.class).billed()).hasSize(4);
    assertThat(warnings("")).isEmpty();
  }

  private static void awaitOwned(Replica replica, int count) {
    Await.until(() -> replica.bean("tenantsShards", Shards.class).owned().size() == count);
  }

  private static RunRecord run(Replica replica, String job, int number) {
    replica.bean(Jobs.class).runNow(job);
    return awaitRun(replica, job, number);
  }

  private static RunRecord awaitRun(Replica replica, String job, int number) {
    Jobs jobs = replica.bean(Jobs.class);
    Await.until(() ->
        jobs.history(job, number).stream().filter(it -> it.state() != RunState.RUNNING).count()
            == number);
    return jobs.history(job, 1).getFirst();
  }

  static class Tenants {
    private final List<Integer> billed = new CopyOnWriteArrayList<>();

    @PerShard("tenants")
    public void bill() {
      billed.add(Shard.current().number());
    }

    List<Integer> billed() {
      return billed;
    }
  }

  static class Nested {
    @Autowired private Tenants tenants;

    @PerShard("tenants")
    public void bill() {
      tenants.bill();
    }
  }

  static class Billing {
    @Autowired private Tenants tenants;
    @Autowired private Work work;

    @ClusterJob(name = "has", cron = "-", maxAttempts = 1)
    @PerShard("tenants")
    public void has() {
      tenants.billed().add(Shard.current().number());
    }

    @ClusterJob(name = "calls", cron = "-", maxAttempts = 1)
    public void calls() {
      tenants.bill();
    }

    @ClusterJob(name = "hangs", cron = "-", maxAttempts = 1)
    @PerShard("tenants")
    public void hangs() {
      work.hang();
    }
  }
}
