package dev.incumbent.gameday.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks how dropped packets are counted from an iptables listing. */
class NetworkCutterTest {
  @Test
  void countsWhatTheRulesDropped() {
    assertThat(
            NetworkCutter.dropped(
                "     163     9780 DROP       all  --  *      *       10.77.1.2  0.0.0.0/0"))
        .isEqualTo(163);
  }

  @Test
  void countsNothingElse() {
    assertThat(NetworkCutter.dropped("Chain incumbent-94f521344238be60 (2 references)")).isZero();
    assertThat(
            NetworkCutter.dropped("    pkts      bytes target     prot opt in     out     source"))
        .isZero();
    assertThat(
            NetworkCutter.dropped("       7      420 ACCEPT     all  --  *      *       0.0.0.0/0"))
        .isZero();
    assertThat(NetworkCutter.dropped("")).isZero();
  }
}
