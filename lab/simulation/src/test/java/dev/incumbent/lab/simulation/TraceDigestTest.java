package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.runtime.TraceDigest;
import org.junit.jupiter.api.Test;

class TraceDigestTest {
  private static final long READ = digest("p1 Read[call=7, done=true]");

  private static long digest(String line) {
    TraceDigest digest = new TraceDigest();
    digest.add(line);
    return digest.value();
  }

  @Test
  void ignoresTheNamesOfTypesAndComponents() {
    assertThat(digest("p1 WasRead[number=7, succeeded=true]")).isEqualTo(READ);
  }

  @Test
  void dependsOnTheSourceAndOnEachValue() {
    assertThat(digest("p2 Read[call=7, done=true]")).isNotEqualTo(READ);
    assertThat(digest("p1 Read[call=8, done=true]")).isNotEqualTo(READ);
    assertThat(digest("p1 Read[call=7, done=false]")).isNotEqualTo(READ);
  }
}
