package dev.incumbent.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class CausesTest {
  private final Throwable inner = new IOException("inner");
  private final Throwable outer = new IllegalStateException(inner);

  @Test
  void listsAnErrorBeforeItsCauses() {
    assertThat(Causes.chain(outer)).containsExactly(outer, inner);
    assertThat(Causes.root(outer)).isSameAs(inner);
    assertThat(Causes.root(inner)).isSameAs(inner);
  }

  @Test
  void endsOnACircularChain() {
    inner.initCause(outer);

    assertThat(Causes.chain(outer)).startsWith(outer, inner).hasSizeLessThan(1_000);
    assertThat(Causes.root(outer)).isIn(outer, inner);
  }

  @Test
  void unwrapsOnlyWhatAStageAdded() {
    assertThat(Causes.unwrap(new CompletionException(outer))).isSameAs(outer);
    assertThat(Causes.unwrap(outer)).isSameAs(outer);
  }
}
