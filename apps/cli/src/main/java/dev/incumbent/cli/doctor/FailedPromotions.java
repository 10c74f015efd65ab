package dev.incumbent.cli.doctor;

import dev.incumbent.cli.Waiting;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.monitor.format.ConditionsText;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Finds the elections that a fence blocks, in any store, by their candidates' failed claims. */
final class FailedPromotions {
  private static final int MAX_ELECTIONS = 1_000;

  /**
   * Candidates retry more often. An older failure only warns: it stays until the next promotion,
   * which an idle job or lock may not need for a long time.
   */
  private static final Duration RECENT = Duration.ofMinutes(5);

  private static final String REMEDY =
      "If the fence has a larger token, run 'incumbent raise-floor ELECTION --above TOKEN'. If it"
          + " belongs to another token space, check the coordinator's URI, or run 'incumbent fence"
          + " move'. The next leader clears this.";

  private FailedPromotions() {}

  static Optional<Finding> check(Elections elections) {
    try {
      var page = Waiting.on(elections.notable(MAX_ELECTIONS, Freshness.STALE)).value();
      return judge(page.elections().stream().map(Elections.Listed::view).toList(), Instant.now());
    } catch (CompletionException e) {
      String why = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
      return Optional.of(new Finding(Check.FENCE, Grade.SKIP, "not checked: " + why, ""));
    }
  }

  /** Reports the most recent failure, and counts the others. */
  static Optional<Finding> judge(List<ElectionView> elections, Instant now) {
    List<ElectionView> blocked =
        elections.stream()
            .filter(FailedPromotions::hasFailedClaim)
            .sorted(Comparator.comparing(FailedPromotions::failedAt))
            .toList();
    if (blocked.isEmpty()) {
      return Optional.empty();
    }
    ElectionView last = blocked.getLast();
    String others = blocked.size() == 1 ? "" : " and " + (blocked.size() - 1) + " more";
    String detail =
        "blocked: election '%s'%s: %s"
            .formatted(last.election(), others, ConditionsText.brief(last));
    Grade grade = failedAt(last).plus(RECENT).isAfter(now) ? Grade.FAIL : Grade.WARN;
    return Optional.of(new Finding(Check.FENCE, grade, detail, REMEDY));
  }

  /** A grant that came too late fails without a detail, and without having met a fence. */
  private static boolean hasFailedClaim(ElectionView election) {
    return election.conditions().failedPromotion().filter(it -> !it.detail().isEmpty()).isPresent();
  }

  private static Instant failedAt(ElectionView election) {
    return Instant.ofEpochMilli(election.conditions().failedPromotion().orElseThrow().atMillis());
  }
}
