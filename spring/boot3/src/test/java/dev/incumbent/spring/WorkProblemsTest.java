package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.internal.leader.ElectionCandidate;
import dev.incumbent.internal.leader.WorkWatch;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.ReflectionTestUtils;

/** L-6: work that has stopped is reported with its cause, and the replica stays UP. */
@Tag("spring")
class WorkProblemsTest {
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String url = Replica.memory("problems" + UUID.randomUUID());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  @Test
  void reportsFailingMethodsUntilTheySucceed() {
    try (Replica a = start("a")) {
      a.bean(Work.class).setHealthyShards(0, 1, 3);
      a.bean(Work.class).setBroken(true);

      String error = " failed: IllegalStateException: no broker at amqp://***@mq";
      awaitProblem(a, "Work.relay()" + error + ", name=outbox, problem=failing");
      awaitProblem(a, "Work.serve() for shard 2" + error + ", name=tenants, problem=failing");
      String stored = error.replace("***@", "");
      Await.until(() -> published(a, "outbox").equals("Work.relay()" + stored));
      Await.until(
          () -> published(a, "tenants/member/0").equals("Work.serve() for shard 2" + stored));
      assertThat(
              a.bean(MeterRegistry.class)
                  .get("incumbent.problems")
                  .tag("problem", "failing")
                  .gauge()
                  .value())
          .isEqualTo(2);
      assertThat(a.bean(ReplicaStatus.class).healthStatus()).isEqualTo("UP");

      a.bean(Work.class).setBroken(false);
      Await.until(() ->
          (problems(a) + published(a, "outbox") + published(a, "tenants/member/0")).isEmpty());
    }
  }

  @Test
  void forgetsAnErrorOnceAnotherReplicaDoesTheWork() {
    try (Replica a = start("a")) {
      a.bean(Work.class).setBroken(true);
      Await.until(() -> !published(a, "outbox").isEmpty());
      try (Replica b = start("b")) {
        Await.until(() -> b.leads("outbox") && owned(b) == 4 && problems(a).isEmpty());
        a.bean(Work.class).setBroken(false);
      }
      Await.until(() -> a.leads("outbox") && published(a, "outbox").isEmpty());
    }
  }

  @Test
  void leavesItsWorkToOthersWhileAnAbandonedCallBlocksTheScheduler() {
    try (Replica a = start("a");
        Replica b = startBeside(a)) {
      try {
        a.bean(Work.class).hang("relay").giveUp("the database failed over");

        awaitProblem(a, "name=tenants, problem=scheduler-blocked");
        Await.until(() -> owned(b) == 4 && b.leads("mail"));
        Await.until(() -> "b".equals(a.bean(ReplicaStatus.class).leaders().get("mail")));
        assertThat(problems(a))
            .contains("Work.relay() has been running")
            .containsOnlyOnce("name=outbox, problem=abandoned");
        assertThat(a.bean(ReplicaStatus.class).healthStatus()).isEqualTo("UP");
      } finally {
        a.bean(Work.class).release();
      }
      Await.until(() -> problems(a).isEmpty() && owned(a) == 2);
      b.stop();
      Await.until(() -> a.leads("mail") && a.leads("outbox"));
    }
  }

  @Test
  void campaignsAgainIfASuspensionEndsDuringAnOutage() {
    var other = coordinator.connect().lead("mail", it -> it.stopSignal().await());
    Await.until(() -> other.findLeadership().isPresent());
    try (Replica a = start("a", "incumbent.ttl=2s", "incumbent.startup-wait=0s")) {
      Await.until(() -> a.leads("outbox") && owned(a) == 4);
      ElectionCandidate mail = a.bean(LeaderElections.class).candidate("mail");
      Runnable reconnect = coordinator.cutOff("outbox");

      mail.setSuspended(true);
      mail.setSuspended(false);
      var left = (CompletableFuture<?>) ReflectionTestUtils.getField(mail, "left");
      Await.until("closing has stopped waiting for the coordinator", left::isDone);
      reconnect.run();
      other.close();

      Await.until(() -> a.leads("mail"));
    }
  }

  @Test
  void aLazyBeanDoesNotEndASuspension() {
    try (Replica a = start("a")) {
      Await.until(() -> a.leads("outbox") && a.leads("mail"));
      try {
        a.bean(Work.class).hang("relay").giveUp("the database failed over");
        ElectionCandidate mail = a.bean(LeaderElections.class).candidate("mail");
        Await.until(() -> mail.isSuspended() && !a.leads("mail"));

        // The watch would suspend it again within a second.
        synchronized (a.bean(LeaderElections.class).watch()) {
          a.context().getBeanFactory().createBean(LazyWork.class);
          assertThat(mail.isSuspended()).isTrue();
          assertThat(a.leads("mail")).isFalse();
        }
      } finally {
        a.bean(Work.class).release();
      }
      Await.until(() -> a.leads("mail") && a.leads("lazy"));
    }
  }

  @Test
  void keepsAShardGroupWhoseLaterCallsAreServed() {
    try (Replica a = start("a", "spring.task.scheduling.pool.size=3")) {
      Await.until(() -> owned(a) == 4);
      Work work = a.bean(Work.class);
      try {
        Thread request = new Thread(work::serve, "request");
        work.hang("request", request::start).giveUp("the database failed over");
        awaitProblem(a, "problem=abandoned");
        int served = work.served();
        Await.until(() -> work.served() > served);
        for (int second = 0; second < 30; second++) {
          int before = work.served();
          a.bean(LeaderElections.class).watch().check();
          assertThat(problems(a)).doesNotContain("scheduler-blocked");
          // Two rounds of four shards, or these checks outrun the real heartbeat, which looks late.
          Await.until(() -> work.served() > before + 8);
        }
      } finally {
        work.release();
      }
    }
  }

  @Test
  void keepsWhatOtherSchedulerThreadsCanServe() {
    try (Replica a = start("a", "spring.task.scheduling.pool.size=3")) {
      try {
        a.bean(Work.class).hang("serve").giveUp("the database failed over");

        // Spring does not call a method again before it has returned.
        Await.until(() -> owned(a) == 0);
        assertThat(a.leads("mail")).isTrue();
        assertThat(problems(a)).doesNotContain("name=mail");
      } finally {
        a.bean(Work.class).release();
      }
      Await.until(() -> problems(a).isEmpty() && owned(a) == 4);
    }
  }

  @Test
  void reportsAHungCallOfAValidLeaderAndStopsNothing() {
    try (Replica a = start("a")) {
      Await.until(() -> a.leads("outbox") && a.leads("mail"));
      a.bean(Work.class).relay();
      try {
        Leadership leadership = a.bean(Work.class).hang("relay");
        WorkWatch watch = a.bean(LeaderElections.class).watch();
        for (int second = 0; second < 70; second++) {
          watch.check();
        }

        assertThat(watch.problems(System.nanoTime() + TimeUnit.HOURS.toNanos(1)))
            .extracting(it -> it.name() + " " + it.kind().label())
            .contains("outbox slow", "mail scheduler-blocked")
            .doesNotContain("outbox scheduler-blocked");
        assertThat(leadership.stopSignal().cause()).isEmpty();
        assertThat(a.bean(LeaderElections.class).candidate("mail").isSuspended()).isFalse();
      } finally {
        a.bean(Work.class).release();
      }
    }
  }

  @Test
  void namesAnEmptiedFenceTableInAnApplicationWithOnlyJobs() {
    try (Replica a = Replica.start(List.of(Report.class), "a", url)) {
      Await.until(() -> a.bean(Report.class).runs.get() > 0);
      a.bean(JdbcTemplate.class).update("DELETE FROM incumbent_fence");

      awaitProblem(a, "name=job/report, problem=cannot-claim");
      assertThat(problems(a)).contains("incumbent_fence");
    }
  }

  private Replica start(String name, String... properties) {
    List<String> all = new ArrayList<>(List.of(properties));
    all.addAll(
        List.of("incumbent.coordinator=" + coordinator.uri(), "incumbent.shards.tenants.count=4"));
    return Replica.start(
        List.of(Work.class, Replica.Scheduling.class), name, url, all.toArray(String[]::new));
  }

  private Replica startBeside(Replica leader) {
    Await.until(() -> leader.leads("outbox") && leader.leads("mail"));
    return start("b");
  }

  private static int owned(Replica replica) {
    return replica.bean(Shards.class).owned().size();
  }

  private static String problems(Replica replica) {
    return replica.bean(ReplicaStatus.class).details().getOrDefault("problems", "").toString();
  }

  private static void awaitProblem(Replica replica, String text) {
    Await.until(() -> text + " in " + problems(replica), () -> problems(replica).contains(text));
  }

  private static String published(Replica reader, String election) {
    return reader
        .bean(Incumbent.class)
        .coordinator()
        .elections()
        .find(new ElectionName(election), Freshness.LINEARIZABLE)
        .join()
        .value()
        .flatMap(it -> it.view().holder())
        .flatMap(ServiceErrors::of)
        .orElse("");
  }

  static class Work {
    private final CompletableFuture<Leadership> hung = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger served = new AtomicInteger();
    private volatile String hanging = "";
    private volatile boolean broken;
    private volatile List<Integer> healthyShards = List.of();

    @Scheduled(fixedDelay = 200)
    @LeaderOnly("outbox")
    public void relay() {
      run("relay");
    }

    @Scheduled(fixedDelay = 200)
    @LeaderOnly("mail")
    public void send() {}

    @Scheduled(fixedDelay = 200)
    @PerShard("tenants")
    public void serve() {
      served.incrementAndGet();
      if (!healthyShards.contains(Shard.current().number())) {
        run("serve");
      }
    }

    int served() {
      return served.get();
    }

    private void run(String method) {
      if (broken) {
        throw new IllegalStateException("no broker\nat amqp://app:secret@mq");
      }
      if (hanging.equals(method) || hanging.equals(Thread.currentThread().getName())) {
        hung.complete(CurrentLeadership.find().orElseThrow());
        released.join();
      }
    }

    void setHealthyShards(Integer... numbers) {
      healthyShards = List.of(numbers);
    }

    void setBroken(boolean value) {
      broken = value;
    }

    Leadership hang(String method) {
      return hang(method, () -> {});
    }

    Leadership hang(String methodOrThread, Runnable call) {
      hanging = methodOrThread;
      call.run();
      Await.until(hung::isDone);
      return hung.join();
    }

    void release() {
      released.complete(null);
    }
  }

  static class LazyWork {
    @LeaderOnly("lazy")
    public void run() {}
  }

  static class Report {
    final AtomicInteger runs = new AtomicInteger();

    @ClusterJob(name = "report", cron = "* * * * * *", zone = "UTC")
    void run() {
      runs.incrementAndGet();
    }
  }
}
