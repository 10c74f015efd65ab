package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.internal.leader.SuspensionPolicy.MethodProgress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SuspensionPolicyTest {
  private static final Optional<String> ABANDONED = Optional.of("relay");
  private static final MethodProgress STUCK = new MethodProgress(true, false, 0);
  private static final MethodProgress WORKING = new MethodProgress(false, true, 0);
  private static final MethodProgress LATE = new MethodProgress(false, false, 5);
  private static final MethodProgress ON_TIME = new MethodProgress(false, false, 4);

  private SuspensionPolicy policy = SuspensionPolicy.SERVING;

  @Test
  void suspendsAtTheTenthBlockedCheckInARow() {
    assertThat(check(9, ABANDONED, LATE)).isEmpty();
    assertThat(check(1, ABANDONED, ON_TIME)).isEmpty();
    assertThat(check(9, ABANDONED, LATE, ON_TIME)).isEmpty();
    assertThat(check(1, ABANDONED, LATE, ON_TIME)).contains("relay");
  }

  @Test
  void keepsItsFirstCauseUntilACheckIsNotBlocked() {
    assertThat(check(10, ABANDONED, STUCK)).contains("relay");
    assertThat(check(20, Optional.of("other"), STUCK)).contains("relay");
    assertThat(check(1, ABANDONED, ON_TIME)).isEmpty();
  }

  @Test
  void aWorkingMethodExplainsALateOneButNotAStuckOne() {
    assertThat(check(20, ABANDONED, LATE, WORKING)).isEmpty();
    assertThat(check(10, ABANDONED, STUCK, WORKING)).contains("relay");
  }

  @Test
  void aSchedulerThatIsOnlyBusySuspendsNothing() {
    assertThat(check(9, Optional.empty(), LATE)).isEmpty();
    assertThat(check(9, ABANDONED, LATE)).isEmpty();
  }

  @Test
  void neverSuspendsWorkWithoutAScheduledMethod() {
    assertThat(check(20, ABANDONED)).isEmpty();
  }

  private Optional<String> check(int times, Optional<String> abandoned, MethodProgress... methods) {
    for (int i = 0; i < times; i++) {
      policy = policy.afterCheck(abandoned, List.of(methods));
    }
    return policy.blocker();
  }
}
