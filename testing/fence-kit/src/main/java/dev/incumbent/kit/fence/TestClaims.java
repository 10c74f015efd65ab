package dev.incumbent.kit.fence;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Claims for a fence's own tests. */
public final class TestClaims {
  /** The token space of {@link #of}. */
  public static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName("orders"));

  private TestClaims() {}

  /** Returns a claim that never expires. Equal tokens have equal grants. */
  public static Claim of(long token) {
    return new Claim(
        SPACE, new FencingToken(token), new GrantId(1, token), () -> Duration.ofMinutes(1));
  }

  /** Returns the writer of {@link #of}. */
  public static WriterIdentity writer(long token) {
    return WriterIdentity.of(of(token));
  }

  /**
   * Returns the same claim, which runs an action whenever the fence checks the time. Use it for
   * {@link FenceUnderTest#pausesClaims}.
   */
  public static Claim observed(Claim claim, Runnable action) {
    return new Claim(
        claim.space(),
        claim.token(),
        claim.grant(),
        () -> {
          action.run();
          return claim.remaining().get();
        });
  }

  /**
   * Campaigns, and leads until the coordinator is closed. The result completes after the fences are
   * claimed.
   */
  public static CompletableFuture<Leadership> lead(
      Coordinator coordinator, String candidate, Fence... fences) {
    CompletableFuture<Leadership> promoted = new CompletableFuture<>();
    var _ =
        coordinator.campaign(
            CampaignConfig.of(SPACE.election(), new CandidateName(candidate))
                .fencedBy(fences)
                .build(),
            leadership -> {
              promoted.complete(leadership);
              leadership.stopSignal().await();
            });
    return promoted;
  }
}
