package dev.incumbent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailedPromotionsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  @Test
  void anOldFailureOnlyWarnsAndDoesNotHideARecentOne() {
    ElectionView idle = failed("idle", 3_600);
    assertThat(FailedPromotions.judge(List.of(idle), NOW).orElseThrow().grade())
        .isEqualTo(Finding.Grade.WARN);
    assertThat(
            FailedPromotions.judge(List.of(failed("orders", 60), idle), NOW).orElseThrow().text())
        .startsWith("FAIL")
        .contains("'orders' and 1 more", "stale token");
  }

  @Test
  void aGrantThatCameTooLateBlamesNoFence() {
    assertThat(FailedPromotions.judge(List.of(failed("late", 60, "")), NOW)).isEmpty();
  }

  private static ElectionView failed(String name, long secondsAgo) {
    return failed(name, secondsAgo, "stale token");
  }

  private static ElectionView failed(String name, long secondsAgo, String detail) {
    var promotion =
        new Conditions.FailedPromotion(
            new FencingToken(1),
            new CandidateName("anna"),
            detail,
            NOW.minusSeconds(secondsAgo).toEpochMilli());
    var conditions =
        new Conditions(
            false,
            false,
            Optional.empty(),
            0,
            Optional.of(promotion),
            Conditions.Inherited.NOTHING,
            List.of());
    return new ElectionView(
        new ElectionName(name), Optional.empty(), List.of(), List.of(), conditions);
  }
}
