package dev.incumbent.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterOverlapTest {
  @Test
  void countsConcurrentOperationsOnTheSameRegister() {
    assertThat(RegisterOverlap.of(List.of())).isZero();
    assertThat(
            RegisterOverlap.of(
                List.of(operation("a", 1, 2), operation("a", 3, 4), operation("b", 1, 4))))
        .as("one after the other")
        .isZero();
    assertThat(
            RegisterOverlap.of(
                List.of(operation("a", 1, 9), operation("a", 2, 3), operation("a", 4, 12))))
        .as("two, one and one")
        .isEqualTo(4.0 / 3);
  }

  @Test
  void ignoresOperationsThatNeverReturned() {
    RegisterUse lost =
        new RegisterUse(
            "c1", "a", RegisterUse.Action.WRITE, "", "v", 1, Long.MAX_VALUE, Outcome.UNKNOWN);

    assertThat(RegisterOverlap.of(List.of(lost, operation("a", 3, 4)))).isZero();
  }

  private static RegisterUse operation(String register, long call, long returned) {
    return new RegisterUse(
        "c1", register, RegisterUse.Action.WRITE, "", "v", call, returned, Outcome.OK);
  }
}
