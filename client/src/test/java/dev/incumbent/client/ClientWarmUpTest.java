package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClientWarmUpTest {
  private static final long SECOND = 1_000_000_000;

  private long nowNanos;
  private final ClientWarmUp warmUp =
      new ClientWarmUp(
          new TaskExecutor(),
          new LeadObstacles(Duration.ofMinutes(1), _ -> {}),
          new Clocks(() -> nowNanos, () -> 0));

  private final class CountingFence implements Fence {
    int checks;
    long checkNanos;
    boolean broken;

    @Override
    public String name() {
      return "database";
    }

    @Override
    public void claim(Claim claim) {}

    @Override
    public void rehearse() {
      checks++;
      nowNanos += checkNanos;
      if (broken) {
        throw new IllegalStateException("the table is missing");
      }
    }
  }

  @Test
  void checksAFenceOncePerFiveSecondsHoweverLongACheckTakes() {
    CountingFence fence = new CountingFence();
    fence.checkNanos = 6 * SECOND;
    for (int i = 0; i < 200; i++) {
      assertThat(warmUp.check(fence)).isEmpty();
    }
    assertThat(fence.checks).isEqualTo(1);

    nowNanos += 5 * SECOND;
    assertThat(warmUp.check(fence)).isEmpty();
    assertThat(fence.checks).isEqualTo(2);
  }

  @Test
  void reportsACachedFailureUntilItExpiresAndOnlyForThatFence() {
    CountingFence fence = new CountingFence();
    fence.broken = true;
    assertThat(warmUp.check(fence)).contains("fence 'database': the table is missing");
    fence.broken = false;
    nowNanos += 5 * SECOND - 1;

    assertThat(warmUp.check(fence)).contains("fence 'database': the table is missing");
    assertThat(warmUp.check(new CountingFence())).isEmpty();
    nowNanos++;
    assertThat(warmUp.check(fence)).isEmpty();
  }
}
