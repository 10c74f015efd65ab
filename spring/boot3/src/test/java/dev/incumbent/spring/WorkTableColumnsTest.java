package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The table's control: without a fault, no kind of work is reported. */
class WorkTableColumnsTest extends WorkTable {
  @ParameterizedTest
  @EnumSource
  void healthyWorkRunsWithoutAWarningOrProblem(WorkKind kind) {
    Replica a = start("a", kind, "spring.application.name=shop");
    awaitCalls(a, 1);

    assertThat(warnings("")).isEmpty();
    assertThat(problems(a)).isEmpty();
  }
}
