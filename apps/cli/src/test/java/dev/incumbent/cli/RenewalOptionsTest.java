package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spi.ClientConfig;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class RenewalOptionsTest {
  private static Optional<Boolean> settingOf(String... arguments) {
    return CommandLine.populateCommand(new RenewalOptions(), arguments)
        .applyTo(ClientConfig.of("test"))
        .sharedRenewals();
  }

  @Test
  void isUnsetTrueOrFalse() {
    assertThat(settingOf()).isEmpty();
    assertThat(settingOf("--shared-renewals")).contains(true);
    assertThat(settingOf("--shared-renewals=true")).contains(true);
    assertThat(settingOf("--shared-renewals=false")).contains(false);
    assertThat(settingOf("--shared-renewals", "false")).contains(false);
  }
}
