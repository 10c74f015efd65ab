package dev.incumbent.kit.coordinator;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Preference;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import java.util.Optional;

/**
 * Decides when a preferred candidate requests the leadership. Confined to the scheduler's thread.
 */
final class MemoryPreference {
  private final CampaignConfig config;
  private final VirtualScheduler scheduler;
  private Optional<GrantId> seen = Optional.empty();
  private boolean asked;
  private long queuedSince;
  private long seenSince;

  MemoryPreference(CampaignConfig config, VirtualScheduler scheduler) {
    this.config = config;
    this.scheduler = scheduler;
  }

  /** Records that the candidate has joined the queue. */
  void begin() {
    queuedSince = scheduler.nanos();
  }

  /** Its request was rejected, so it asks again after the interval. */
  void refused() {
    asked = false;
    seenSince = scheduler.nanos();
  }

  /** Returns whether the waiting candidate must request the leadership now. */
  boolean asks(Optional<Held> holder) {
    long now = scheduler.nanos();
    if (!holder.map(Held::grant).equals(seen)) {
      seen = holder.map(Held::grant);
      seenSince = now;
      asked = false;
    }
    Optional<Preference> preference = config.preference();
    boolean due =
        preference.isPresent()
            && now - queuedSince >= preference.get().after().toNanos()
            && now - seenSince >= preference.get().interval().toNanos();
    boolean asksNow =
        due && !asked && holder.filter(h -> h.by().priority() < config.priority()).isPresent();
    asked = asked || asksNow;
    return asksNow;
  }
}
