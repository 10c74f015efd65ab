package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.KitVerification;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the coordinator kit detects each {@link CoordinatorDefect}. */
@Tag("kits")
class CoordinatorKitTest extends KitVerification {
  private static final int CONCURRENT_RUNS = 8;

  CoordinatorKitTest() {
    super(
        SeededCoordinator.class,
        CoordinatorDefect.NONE,
        List.copyOf(EnumSet.complementOf(EnumSet.of(CoordinatorDefect.NONE))),
        CONCURRENT_RUNS);
  }

  @Test
  void everyCheckIsNamedAfterItsRuleOrSubject() {
    assertThat(checks()).allMatch(name -> name.matches("([scl]\\d+|[a-z]+)_[a-z]\\w+"));
  }
}
