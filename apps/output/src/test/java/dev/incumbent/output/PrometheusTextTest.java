package dev.incumbent.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PrometheusTextTest {
  @Test
  void describesAFamilyOnceAndKeepsItsSamplesTogether() {
    PrometheusText text =
        new PrometheusText()
            .counter("ends_total", "Ends.", 1, "reason", "lost")
            .gauge("left", "Left.", 9_007_199_254_740_991d)
            .counter("ends_total", "Ends.", 0, "reason", "a \"b\"\\c\nd")
            .summary("took_seconds", "Time.", 2, 0.25);

    assertThat(text.toString())
        .isEqualTo(
            """
            # HELP ends_total Ends.
            # TYPE ends_total counter
            ends_total{reason="lost"} 1
            ends_total{reason="a \\"b\\"\\\\c\\nd"} 0
            # HELP left Left.
            # TYPE left gauge
            left 9007199254740991
            # HELP took_seconds Time.
            # TYPE took_seconds summary
            took_seconds_count 2
            took_seconds_sum 0.25
            """);
  }
}
