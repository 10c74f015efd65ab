package dev.incumbent.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientConfigTest {
  @Test
  void withTimeoutKeepsTheOtherSettings() {
    Duration limit = Duration.ofMinutes(1);
    assertThat(ClientConfig.of("test").withSharedRenewals().withTimeout(limit))
        .isEqualTo(
            new ClientConfig(
                LeaseTimings.defaults(),
                "test",
                Optional.of(limit),
                false,
                true,
                Optional.of(true)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientConfig.of("test").withTimeout(Duration.ZERO));
  }
}
