package dev.incumbent.client.store;

import org.jetbrains.annotations.ApiStatus;

/** A store whose configuration may be good enough for an operator, but not for a candidate. */
@ApiStatus.Internal
public interface CandidateGuard {
  /**
   * Is called before each campaign, on the caller's thread, and must not block.
   *
   * @throws IllegalArgumentException with the cause and its remedy, if this client may not campaign
   */
  void requireMayCampaign();
}
