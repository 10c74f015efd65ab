package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.KitTrial;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The kit for coordinators, on trial. */
@Tag("kits")
class CoordinatorKitTest extends KitTrial {
  private static final int AT_ONCE = 8;

  CoordinatorKitTest() {
    super(
        SeededCoordinator.class,
        Lie.NONE,
        List.copyOf(EnumSet.complementOf(EnumSet.of(Lie.NONE))),
        AT_ONCE);
  }

  @Test
  void everyCheckIsNamedAfterItsRuleOrSubject() {
    assertThat(checks()).allMatch(name -> name.matches("([scl]\\d+|[a-z]+)_[a-z]\\w+"));
  }
}
