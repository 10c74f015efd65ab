package dev.incumbent.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PortsTest {
  /** A reservation is a socket, so one by this process conflicts just like another process's. */
  @Test
  void skipsReservedPorts() {
    int last = Ports.free(1).getFirst();
    var _ = PortClaims.claim(last + 1);
    assertThat(Ports.free(2)).doesNotContain(last, last + 1);
    assertThat(PortClaims.claim(last + 1)).isFalse();
  }
}
