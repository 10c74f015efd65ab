package dev.incumbent.spring.internal.leader;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.Revocation;
import dev.incumbent.internal.leader.CandidateSettings;
import dev.incumbent.spring.LeaderOnly;
import java.time.Duration;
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
    var _ =
        new CandidateSettings(priority, preferAfter, preferInterval, revocation, surviveOutages);
  }

  public CandidateSettings settings() {
    return new CandidateSettings(priority, preferAfter, preferInterval, revocation, surviveOutages);
  }
}
