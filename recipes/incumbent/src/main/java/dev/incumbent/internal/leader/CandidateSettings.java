package dev.incumbent.internal.leader;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Preference;
import dev.incumbent.election.Revocation;
import dev.incumbent.internal.PreferenceWait;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The properties under {@code incumbent} that decide which replica leads, and their translation
 * into {@link LeadOptions}. Its errors name the property.
 */
public record CandidateSettings(
    int priority,
    @Nullable Duration preferAfter,
    @Nullable Duration preferInterval,
    @Nullable Revocation revocation,
    @Nullable Duration surviveOutages) {

  public CandidateSettings {
    if (priority < -CampaignConfig.MAX_PRIORITY || priority > CampaignConfig.MAX_PRIORITY) {
      throw new IllegalArgumentException(
          "incumbent.priority is " + priority + ": expected -1000 to 1000");
    }
    if (preferAfter == null && preferInterval != null) {
      throw new IllegalArgumentException(
          "incumbent.prefer-interval has no effect by itself. Also set incumbent.prefer-after.");
    }
    check("incumbent.prefer-after", () -> preference(preferAfter, null));
    check("incumbent.prefer-interval", () -> preference(preferAfter, preferInterval));
  }

  /** Drops the cause, because Spring Boot shows only the innermost message of a failed startup. */
  public static void check(String property, Runnable making) {
    try {
      making.run();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(property + ": " + e.getMessage());
    }
  }

  /** Returns the value of {@code incumbent.max-failures}, if it is valid. */
  public static int requireMaxFailures(int value) {
    if (value < 0) {
      throw new IllegalArgumentException(
          "incumbent.max-failures is " + value + ": expected 1 or more, or 0 for no hand-over");
    }
    return value;
  }

  private static Optional<Preference> preference(
      @Nullable Duration after, @Nullable Duration interval) {
    Duration chosen = Objects.requireNonNullElse(interval, PreferenceWait.DEFAULT_INTERVAL);
    return Optional.ofNullable(after).map(it -> new Preference(it, chosen));
  }

  public boolean isAfterLease() {
    return revocation == Revocation.AFTER_LEASE;
  }

  /** Returns the options of a bean, with these properties as their defaults. */
  public LeadOptions asDefaultsOf(
      LeadOptions bean, @Nullable String candidate, boolean fastFailover) {
    if (isAfterLease() && fastFailover) {
      throw new IllegalStateException(
          "incumbent.fast-failover replaces a leader before its lease expires, which"
              + " incumbent.revocation=after-lease forbids. Remove one of them.");
    }
    boolean suspects = revocation == Revocation.ON_SUSPICION && !bean.fences().isEmpty();
    LeadOptions base = LeadOptions.defaults().campaign(it -> applyTo(it, suspects));
    return bean.withDefaults(Optional.ofNullable(candidate).map(base::candidate).orElse(base));
  }

  /** Adds {@link #surviveOutages} to the options of one election, and checks the result. */
  public LeadOptions withOutages(LeadOptions options, Duration ttl) {
    if (surviveOutages == null) {
      return options;
    }
    if (!surviveOutages.isZero() && surviveOutages.compareTo(ttl) <= 0) {
      throw new IllegalArgumentException(
          "incumbent.survive-outages is %s ms, which the TTL already covers. Give a longer duration with its unit, such as 30m."
              .formatted(surviveOutages.toMillis()));
    }
    LeadOptions chosen = options.surviveOutages(surviveOutages);
    check("incumbent.survive-outages", chosen::fences);
    return chosen;
  }

  /** The builder rejects {@code ON_SUSPICION} without a fence, so only fenced work gets it. */
  private CampaignConfig.Builder applyTo(CampaignConfig.Builder campaign, boolean suspects) {
    campaign.priority(priority);
    preference(preferAfter, preferInterval)
        .ifPresent(it -> campaign.preferred(it.after(), it.interval()));
    return revocation != null && (suspects || isAfterLease())
        ? campaign.revocation(revocation)
        : campaign;
  }
}
