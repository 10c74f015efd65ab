package dev.incumbent.spring;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Preference;
import dev.incumbent.election.Revocation;
import dev.incumbent.internal.PreferenceWait;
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
 * @param revocation when a silent leader of fenced work is replaced
 * @param surviveOutages for how long the leader of {@link LeaderOnly} methods and bound components
 *     keeps working without the coordinator, while its fence confirms it; up to 1 h
 */
@ConfigurationProperties("incumbent")
record CandidateProperties(
    @DefaultValue("0") int priority,
    @Nullable Duration preferAfter,
    @Nullable Duration preferInterval,
    @DefaultValue("on-suspicion") Revocation revocation,
    @Nullable Duration surviveOutages) {

  CandidateProperties {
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

  boolean isAfterLease() {
    return revocation == Revocation.AFTER_LEASE;
  }

  LeadOptions toOptions(IncumbentProperties properties) {
    if (isAfterLease() && properties.fastFailover()) {
      throw new IllegalStateException(
          "incumbent.fast-failover replaces a leader before its lease expires, which"
              + " incumbent.revocation=after-lease forbids. Remove one of them.");
    }
    LeadOptions options = LeadOptions.defaults().campaign(this::applyTo);
    return Optional.ofNullable(properties.candidate()).map(options::candidate).orElse(options);
  }

  /** Adds {@link #surviveOutages} to the options of one election, and checks the result. */
  LeadOptions withOutages(LeadOptions options, Duration ttl) {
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

  /** {@code ON_SUSPICION} is left to the builder, which chooses it only for fenced work. */
  private CampaignConfig.Builder applyTo(CampaignConfig.Builder campaign) {
    campaign.priority(priority);
    preference(preferAfter, preferInterval)
        .ifPresent(it -> campaign.preferred(it.after(), it.interval()));
    return isAfterLease() ? campaign.revocation(revocation) : campaign;
  }
}
