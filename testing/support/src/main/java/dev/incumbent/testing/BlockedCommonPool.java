package dev.incumbent.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Checks L-9 in a child JVM in which every thread of the common pool is blocked. That JVM reports
 * eight processors, because with two, {@code CompletableFuture} does not use the pool.
 */
public final class BlockedCommonPool {
  /** What the child JVM runs. It needs a constructor without parameters. */
  public interface Scenario {
    void run(List<String> arguments) throws Exception;
  }

  private BlockedCommonPool() {}

  /** A leader is elected, renews and hands over, and an observer sees that. */
  public static void assertElects(String coordinatorUri) throws Exception {
    assertPasses(ElectionScenario.class, coordinatorUri);
  }

  /** The fence is created, and claimed by two leaders in turn. */
  public static void assertClaims(String fenceUri, String... scope) throws Exception {
    assertPasses(ClaimScenario.class, fenceUri, String.join("", scope));
  }

  public static void assertPasses(Class<? extends Scenario> scenario, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:ActiveProcessorCount=8", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx256m", "-Daws.disableEc2Metadata=true"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(BlockedCommonPool.class.getName(), scenario.getName()));
    command.addAll(List.of(arguments));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), UTF_8);
      assertThat(child.waitFor()).as(output).isZero();
    } finally {
      child.destroyForcibly();
    }
  }

  /** Runs the scenario that the first argument names. */
  public static void main(String[] arguments) {
    try {
      ForkJoinPool pool = block();
      var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
      constructor.setAccessible(true);
      Scenario scenario = (Scenario) constructor.newInstance();
      var run =
          new FutureTask<>(() -> {
            scenario.run(List.of(arguments).subList(1, arguments.length));
            return true;
          });
      new Thread(run, "scenario").start();
      // Polling can hide a watch that waits for the pool, so nothing at all may be submitted.
      Await.until("the scenario ends", () -> run.isDone() || pool.hasQueuedSubmissions());
      assertThat(pool.getQueuedSubmissionCount()).as("tasks given to the common pool").isZero();
      run.get();
      Runtime.getRuntime().halt(0);
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static ForkJoinPool block() throws InterruptedException {
    ForkJoinPool pool = ForkJoinPool.commonPool();
    assertThat(pool.getParallelism()).isEqualTo(7);
    CountDownLatch blocked = new CountDownLatch(pool.getParallelism());
    for (int i = 0; i < pool.getParallelism(); i++) {
      pool.execute(() -> {
        blocked.countDown();
        new Semaphore(0).acquireUninterruptibly();
      });
    }
    Await.until(blocked);
    return pool;
  }

  /** The steps of {@link #assertElects}, for a scenario that has its own clients or fences. */
  public static void elect(Coordinator first, Coordinator second, Fence... fences)
      throws Exception {
    ElectionName name = new ElectionName("pool-" + UUID.randomUUID());
    BlockingQueue<Leadership> leaders = new LinkedBlockingQueue<>();
    EndObserver observer = new EndObserver();
    var observation = second.elections().observe(List.of(name), observer);
    Await.until(observer.started);
    Candidacy leading = campaign(first, name, "first", leaders, fences);
    Leadership leader = Leading.next(leaders);
    Candidacy standby = campaign(second, name, "second", leaders, fences);
    Leading.awaitRenewal(leader);
    leading.close();
    assertThat(Leading.next(leaders).token().value()).isGreaterThan(leader.token().value());
    Await.until(observer.ended);
    standby.close();
    observation.close();
  }

  private static Candidacy campaign(
      Coordinator client,
      ElectionName election,
      String candidate,
      BlockingQueue<Leadership> leaders,
      Fence... fences) {
    return client.campaign(
        CampaignConfig.of(election, new CandidateName(candidate)).fencedBy(fences).build(),
        leadership -> {
          leaders.add(leadership);
          leadership.stopSignal().await();
        });
  }

  private static final class EndObserver implements ElectionObserver {
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch ended = new CountDownLatch(1);

    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {
      started.countDown();
      if (views.stream().anyMatch(it -> !it.history().isEmpty())) {
        ended.countDown();
      }
    }

    @Override
    public void event(ElectionEvent event) {
      if (event.kind() == ElectionEvent.Kind.ENDED) {
        ended.countDown();
      }
    }
  }

  static final class ElectionScenario implements Scenario {
    @Override
    public void run(List<String> arguments) throws Exception {
      try (Coordinator first = Leading.connect(arguments.getFirst(), Duration.ofSeconds(15));
          Coordinator second = Leading.connect(arguments.getFirst(), Duration.ofSeconds(15))) {
        elect(first, second);
      }
    }
  }

  static final class ClaimScenario implements Scenario {
    @Override
    public void run(List<String> arguments) throws Exception {
      String scope = arguments.get(1);
      Map<String, String> options = scope.isEmpty() ? Map.of() : Map.of(FenceSettings.SCOPE, scope);
      var settings = new FenceSettings(options, Map.of(), Duration.ofMinutes(1));
      try (ManagedFence fence = Fences.open(arguments.get(0), settings)) {
        fence.create(TestClaims.SPACE);
        fence.claim(TestClaims.of(1));
        fence.claim(TestClaims.of(2));
        assertThat(fence.findState().orElseThrow().token()).isEqualTo(2);
      }
    }
  }
}
