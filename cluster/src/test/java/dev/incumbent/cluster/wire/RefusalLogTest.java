package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
  private final RefusalLog log = new RefusalLog(System.getLogger("test"));

  @Test
  void repeatsALineOnlyAfterAnInterval() {
    assertThat(log.shouldLog("a", 0)).isTrue();
    assertThat(log.shouldLog("a", TimeUnit.MINUTES.toNanos(9))).isFalse();
    assertThat(log.shouldLog("b", TimeUnit.MINUTES.toNanos(9))).isTrue();
    assertThat(log.shouldLog("a", TimeUnit.MINUTES.toNanos(10))).isTrue();
  }

  @Test
  void remembersABoundedNumberOfLines() {
    for (int line = 0; line < 10_000; line++) {
      assertThat(log.shouldLog("line " + line, 0)).isTrue();
    }
    assertThat(log.shouldLog("line 9999", 0)).isFalse();
    assertThat(log.shouldLog("line 0", 0)).isTrue();
  }
}
