package dev.incumbent.spring.internal.leader;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Preference;
import dev.incumbent.election.Revocation;
import dev.incumbent.internal.PreferenceWait;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.internal.IncumbentProperties;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties with the prefix {@code incumbent} that decide which replica leads. All but {@code
 * surviveOutages} are the defaults of every {@link LeadOptions} bean.
 *
 * @param priority a replica with a higher priority is elected first; −1,000 to 1,000
 * @param preferAfter how long this replica campaigns before it takes over from a lower priority; by
 *     default it never does
 * @param preferInterval how long it must also have seen that leader; by default 5 min
 * @param revocation when a failed leader of fenced work is replaced; by default the other options
 *     decide
 * @param surviveOutages for how long the leader of {@link LeaderOnly} methods and bound components
 *     keeps working without the coordinator, while its fence confirms it; up to 1 h
 */
@ConfigurationProperties("incumbent")
public record CandidateProperties(
    @DefaultValue("0") int priority,
    @Nullable Duration preferAfter,
    @Nullable Duration preferInterval,
    @Nullable Revocation revocation,
    @Nullable Duration surviveOutages) {

  public CandidateProperties {
    if (priority < -CampaignConfig.MAX_PRIORITY || priority > CampaignConfig.MAX_PRIORITY) {
      throw new IllegalArgumentException(
          "incumbent.priority is " + priority + ": expected -1000 to 1000");
    }
    if (preferAfter == null && preferInterval != null) {
      throw new IllegalArgumentException(
          "incumbent.prefer-interval has no effect by itself. Also set incumbent.prefer-after.");
    }
    IncumbentProperties.check("incumbent.prefer-after", () -> preference(preferAfter, null));
    IncumbentProperties.check(
        "incumbent.prefer-interval", () -> preference(preferAfter, preferInterval));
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
  public LeadOptions asDefaultsOf(LeadOptions bean, IncumbentProperties properties) {
    if (isAfterLease() && properties.fastFailover()) {
      throw new IllegalStateException(
          "incumbent.fast-failover replaces a leader before its lease expires, which"
              + " incumbent.revocation=after-lease forbids. Remove one of them.");
    }
    boolean suspects = revocation == Revocation.ON_SUSPICION && !bean.fences().isEmpty();
    LeadOptions base = LeadOptions.defaults().campaign(it -> applyTo(it, suspects));
    return bean.withDefaults(
        Optional.ofNullable(properties.candidate()).map(base::candidate).orElse(base));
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
    IncumbentProperties.check("incumbent.survive-outages", chosen::fences);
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
