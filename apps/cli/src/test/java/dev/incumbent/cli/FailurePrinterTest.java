package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.Failure;
import org.junit.jupiter.api.Test;

final class FailurePrinterTest {
  @Test
  void namesOptionsWhereTheLibraryNamesSettings() {
    Failure refusal =
        Failure.rejected("address", "10.0.0.7", "loopback, or NodeConfig.insecureNetwork on one");

    Failure shown = FailurePrinter.asCommandFailure(refusal.toException()).failure();

    assertThat(shown.message())
        .isEqualTo(
            "address '10.0.0.7' is rejected; expected loopback, or --insecure-network on one");
    assertThat(shown.allowed()).isEqualTo("loopback, or --insecure-network on one");
    assertThat(shown.value()).isEqualTo("10.0.0.7");
  }
}
