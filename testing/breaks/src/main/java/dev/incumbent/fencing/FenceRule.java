package dev.incumbent.fencing;

/** Seeded bug: every write is accepted, whatever its token. The checker must report S-3. */
public final class FenceRule {
  private FenceRule() {}

  /** Always returns true. */
  public static boolean admits(
      long claimedToken, String claimedGrant, FencingToken token, GrantId grant) {
    return true;
  }
}
