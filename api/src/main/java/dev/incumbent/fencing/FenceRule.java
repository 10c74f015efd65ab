package dev.incumbent.fencing;

import org.jetbrains.annotations.ApiStatus;

/** The token comparison of S-3, shared by all fences. */
@ApiStatus.Internal
public final class FenceRule {
  private FenceRule() {}

  /**
   * Returns whether a store accepts a write, which it does only if both the token and the grant id
   * match the last claim.
   *
   * @param claimedToken the store's high-water token; 0 if it was never claimed
   * @param claimedGrant the grant id of the last claim as text; empty if it was never claimed
   */
  public static boolean admits(
      long claimedToken, String claimedGrant, FencingToken token, GrantId grant) {
    return claimedToken == token.value() && claimedGrant.equals(grant.toString());
  }
}
