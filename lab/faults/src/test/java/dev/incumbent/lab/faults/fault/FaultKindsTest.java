package dev.incumbent.lab.faults.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FaultKindsTest {
  @Test
  void resolvesEveryListedKind() {
    assertThat(FaultKinds.names())
        .hasSizeGreaterThan(10)
        .allSatisfy(n -> assertThat(FaultKinds.of(n)).isNotNull());
  }

  @Test
  void rejectsUnknownKindAndListsTheKnownOnes() {
    assertThatThrownBy(() -> FaultKinds.of("meteorite"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("meteorite")
        .hasMessageContaining("partition-ring");
  }
}
