package dev.incumbent.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WatchdogCommandsTest {
  private static final long SECOND = 1_000_000_000;

  /** The watchdog's clock showed 5 s when this process's clock showed 2 s. */
  private final WatchdogClock clock = new WatchdogClock(5 * SECOND, 2 * SECOND);

  private final WatchdogCommands commands =
      new WatchdogCommands(clock, Duration.ofSeconds(2), 10 * SECOND);

  @Test
  void schedulesSigtermOneGracePeriodAndSigkillShortlyBeforeTheDeadline() {
    assertThat(commands.times()).isEqualTo("11000000000 12980000000");
  }

  @Test
  void killsAtTheDeadlineWhenThereIsNoGrace() {
    assertThat(new WatchdogCommands(clock, Duration.ZERO, 10 * SECOND).times())
        .isEqualTo("13000000000 13000000000");
  }

  @Test
  void keepsOnlyTheNewestUnreadCommandOfEachKind() {
    for (int i = 0; i < 100_000; i++) {
      commands.extend(10 * SECOND + i * 1_000_000L);
      commands.forward(ForwardedSignal.HUP);
      commands.forward(ForwardedSignal.INT);
      commands.stop();
    }
    commands.freeze();

    assertThat(commands.take())
        .containsExactly(
            "deadline 110999000000 112979000000", "freeze", "signal INT", "signal HUP", "stop");
    assertThat(commands.take()).isEmpty();
  }

  @Test
  void neverMovesBackward() {
    commands.extend(9 * SECOND);

    assertThat(commands.take()).isEmpty();
    assertThat(commands.deadlineNanos()).isEqualTo(10 * SECOND);
  }

  @Test
  void passesOverMovesThatAreErrorsOfReading() {
    assertThat(commands.extend(10 * SECOND + 999_999)).isFalse();
    assertThat(commands.extend(10 * SECOND + 1_000_000)).isTrue();
  }

  @Test
  void ordersOneStopOnly() {
    assertThat(commands.stop()).isTrue();
    assertThat(commands.take()).containsExactly("stop");
    assertThat(commands.stop()).isFalse();
    assertThat(commands.take()).isEmpty();
  }

  @Test
  void holdsFrozenDeadline() {
    commands.freeze();
    commands.freeze();
    commands.extend(20 * SECOND);

    assertThat(commands.take()).containsExactly("freeze");
    assertThat(commands.deadlineNanos()).isEqualTo(10 * SECOND);
  }

  @Test
  void handsOverTheDeadlineThatWasSetBeforeTheFreeze() {
    commands.extend(20 * SECOND);
    commands.freeze();

    assertThat(commands.take()).containsExactly("deadline 21000000000 22980000000", "freeze");
  }

  @Test
  void movesForwardAcrossTheOverflowOfTheClock() {
    WatchdogCommands late =
        new WatchdogCommands(new WatchdogClock(0, Long.MAX_VALUE), Duration.ZERO, Long.MAX_VALUE);

    late.extend(Long.MIN_VALUE + SECOND - 1);

    assertThat(late.take()).containsExactly("deadline 1000000000 1000000000");
  }
}
