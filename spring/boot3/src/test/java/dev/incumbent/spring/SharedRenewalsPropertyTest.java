package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spring.internal.IncumbentProperties;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

final class SharedRenewalsPropertyTest {
  private final MockEnvironment environment = new MockEnvironment();

  private ClientConfig client() {
    return Binder.get(environment)
        .bindOrCreate("incumbent", IncumbentProperties.class)
        .client(environment);
  }

  @Test
  void reachesTheClientAndLeavesTheTtlUnchosen() {
    assertThat(client().sharedRenewals()).isEmpty();

    environment.setProperty("incumbent.shared-renewals", "false");

    assertThat(client().sharedRenewals()).contains(false);

    environment.setProperty("incumbent.shared-renewals", "true");

    assertThat(client().sharedRenewals()).contains(true);
    assertThat(client().ttlChosen()).isFalse();
  }
}
