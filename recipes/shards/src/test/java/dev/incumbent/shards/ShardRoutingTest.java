package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("client")
@Execution(ExecutionMode.CONCURRENT)
class ShardRoutingTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final TestCoordinator coordinator = TestCoordinator.start();

  @AfterEach
  void close() {
    coordinator.close();
  }

  private Shards.Builder member(String address) {
    return Shards.of(coordinator.connect(), "g").count(1).address(address);
  }

  /** Returns once the work is blocked. */
  private static FutureTask<Optional<ShardOwner>> waiting(Callable<Optional<ShardOwner>> work) {
    FutureTask<Optional<ShardOwner>> task = new FutureTask<>(work);
    Thread thread = Daemon.thread("test", task);
    thread.start();
    Await.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  @Test
  void awaitsTheFirstOwnerAndThenAnotherThanTheOneThatRefused() throws Exception {
    Shards router = member("router").build();
    var first = waiting(() -> router.awaitOwner(0, FOREVER));
    Shards a = member("a").start();
    ShardOwner owner = first.get(2, TimeUnit.MINUTES).orElseThrow();
    assertThat(a.awaitOwner(0, Duration.ZERO)).contains(owner);
    assertThat(a.awaitOwner(0, owner, Duration.ofMillis(200))).isEmpty();
    Shards b = member("b").start();
    Balance.await(a, b);

    var remote = waiting(() -> router.awaitOwner(0, owner, FOREVER));
    var local = waiting(() -> b.awaitOwner(0, owner, FOREVER));
    a.close();

    assertThat(remote.get(2, TimeUnit.MINUTES)).map(ShardOwner::address).contains("b");
    assertThat(local.get(2, TimeUnit.MINUTES)).map(ShardOwner::address).contains("b");
  }

  @Test
  void aWaitEndsAtItsTimeoutAnInterruptOrTheClose() throws Exception {
    Shards router = member("router").build();
    long startNanos = System.nanoTime();
    assertThat(router.awaitOwner(0, Duration.ofMillis(1_500))).isEmpty();
    assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(1_500_000_000L);
    assertThat(router.awaitOwner(0, FOREVER.negated())).isEmpty();

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> router.awaitOwner(0, FOREVER))
        .isInstanceOf(InterruptedException.class);

    var wait = waiting(() -> router.awaitOwner(0, FOREVER));
    router.close();
    assertThat(wait.get(2, TimeUnit.MINUTES)).isEmpty();
    assertThat(router.awaitOwner(0, FOREVER)).isEmpty();
  }

  @Test
  void rejectsBadInput() {
    Shards router = member("router").build();
    assertThatThrownBy(() -> router.awaitOwner(1, FOREVER)).hasMessageContaining("Use 0 to 0");
    assertThatThrownBy(() -> router.awaitOwner(0, null, FOREVER))
        .isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> member("a").rebalanceDelay(Duration.ofMillis(-1)))
        .hasMessageContaining("out of range");
  }

  @Test
  void offersALiveMemberAtItsOwnAddressButNoDeadOne() throws Exception {
    ClientConfig config = ClientConfig.of("test").withTtl(Duration.ofSeconds(5));
    try (Incumbent incumbent = Incumbent.connect(coordinator.uri(), config)) {
      Balance.await(Shards.of(incumbent, "g").count(1).address("a").start());
      assertThat(member("a").build().awaitOwner(0, Duration.ofMinutes(2))).isPresent();

      Runnable reconnect = coordinator.cutOff("g/member/0");
      Shards restarted = member("a").build();

      assertThat(restarted.awaitOwner(0, Duration.ofSeconds(7))).isEmpty();
      reconnect.run();
    }
  }
}
