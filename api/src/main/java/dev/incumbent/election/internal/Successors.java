package dev.incumbent.election.internal;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Optional;

/** Chooses the successor for a hand-over that names none. */
public final class Successors {
  private static final String NONE =
      "election '%s' has no waiting candidate with a priority above -1000, so there is no successor: start another replica first";
  public static final String SHARD =
      "election '%s' is a shard, and its group assigns its shards: to move them off a replica, drain that replica";

  private Successors() {}

  /**
   * Returns the first waiting candidate. Those with the lowest possible priority are skipped,
   * because they campaign only as a last resort, and would hand the election back.
   */
  public static Optional<CandidateName> find(ElectionView view) {
    return view.queue().stream()
        .filter(it -> it.priority() > -CampaignConfig.MAX_PRIORITY)
        .map(ElectionView.Waiting::candidate)
        .findFirst();
  }

  /** Returns the same, or throws an {@code IncumbentException} with the code {@code NOT_FOUND}. */
  public static CandidateName require(ElectionView view) {
    // A shard has a second candidate only while it moves, however many replicas run.
    String message = ElectionKind.of(view.election()).isShard() ? SHARD : NONE;
    Failure none = Failure.of(FailureCode.NOT_FOUND, message.formatted(view.election()));
    return find(view).orElseThrow(none::toException);
  }
}
