package dev.incumbent;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ThisHost;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * How {@link Incumbent#lead} leads, where the defaults do not fit: immutable, each method returns
 * another one.
 *
 * <pre>{@code
 * LeadOptions.defaults().candidate("blue").priority(10).fencedBy(fence)
 * LeadOptions.every(Duration.ofDays(1))
 * }</pre>
 */
public final class LeadOptions {
  private static final Duration MAX_TIME = Duration.ofDays(365);
  private static final Duration MIN_PERIOD = Duration.ofSeconds(1);

  private static final LeadOptions DEFAULTS =
      new LeadOptions(Optional.empty(), Optional.empty(), Optional.empty(), campaign -> campaign);

  private final Optional<CandidateName> candidate;
  private final Optional<Duration> pause;
  private final Optional<Duration> period;
  private final UnaryOperator<CampaignConfig.Builder> campaign;

  private LeadOptions(
      Optional<CandidateName> candidate,
      Optional<Duration> pause,
      Optional<Duration> period,
      UnaryOperator<CampaignConfig.Builder> campaign) {
    this.candidate = candidate;
    this.pause = pause;
    this.period = period;
    this.campaign = campaign;
  }

  /**
   * The candidate is named after this host and process, has no fence and no priority over others,
   * and is done once its work returns by itself.
   */
  public static LeadOptions defaults() {
    return DEFAULTS;
  }

  /**
   * The work runs once in each period, in whichever replica leads then, however often they are
   * started again; a run that threw is tried again. The first one begins at once.
   *
   * <p>The next one is due a period after the last one began, by the replicas' wall clocks.
   *
   * @param period 1 s to 365 days
   */
  public static LeadOptions every(Duration period) {
    require("period", period, MIN_PERIOD);
    return new LeadOptions(
        Optional.empty(), Optional.empty(), Optional.of(period), campaign -> campaign);
  }

  /** Names the candidate, which people and other replicas see; by default {@code HOST/PROCESS}. */
  public LeadOptions candidate(String name) {
    Objects.requireNonNull(name, "name");
    return new LeadOptions(Optional.of(new CandidateName(name)), pause, period, campaign);
  }

  /**
   * Stands again so long after the work has returned by itself. Others lead meanwhile.
   *
   * @param after 0 to 365 days
   */
  public LeadOptions again(Duration after) {
    require("pause", after, Duration.ZERO);
    return new LeadOptions(candidate, Optional.of(after), period, campaign);
  }

  /**
   * Registers the fences through which every write of the work goes, and every read that must be
   * current. On the built-in cluster a crashed leader is then replaced immediately; on PostgreSQL,
   * add {@link #fastFailover}.
   */
  public LeadOptions fencedBy(Fence... fences) {
    for (Fence fence : Objects.requireNonNull(fences, "fences")) {
      Objects.requireNonNull(fence, "fence");
    }
    return campaign(it -> it.fencedBy(fences));
  }

  /**
   * On PostgreSQL, replaces this leader about 200 ms after its process dies, instead of after its
   * lease. Other stores log a warning and use the lease.
   *
   * <p>NOT guaranteed: that the replaced leader is dead, so effects that bypass the fence can
   * overlap. Without {@link #fencedBy}, {@link Incumbent#lead} throws {@link
   * IllegalArgumentException}.
   */
  public LeadOptions fastFailover() {
    return campaign(CampaignConfig.Builder::fastFailover);
  }

  /** A higher one is granted first; −1,000 to 1,000, by default 0. */
  public LeadOptions priority(int priority) {
    return campaign(it -> it.priority(priority));
  }

  /**
   * Sets whatever else a candidate can have.
   *
   * <pre>{@code
   * LeadOptions.defaults().campaign(it -> it.maxTenure(Duration.ofHours(1)))
   * }</pre>
   */
  public LeadOptions campaign(UnaryOperator<CampaignConfig.Builder> more) {
    Objects.requireNonNull(more, "more");
    return new LeadOptions(candidate, pause, period, it -> more.apply(campaign.apply(it)));
  }

  CampaignConfig campaign(String election) {
    CandidateName name = candidate.orElseGet(() -> new CandidateName(ThisHost.process()));
    return campaign.apply(CampaignConfig.of(new ElectionName(election), name)).build();
  }

  /** How long after a return it stands again; empty if it does not. */
  Optional<Duration> pause() {
    return pause;
  }

  /** The period given to {@link #every}; empty if the work runs whenever a replica leads. */
  public Optional<Duration> period() {
    return period;
  }

  private static void require(String what, Duration value, Duration least) {
    Objects.requireNonNull(value, what);
    if (value.compareTo(least) < 0 || value.compareTo(MAX_TIME) > 0) {
      throw new IllegalArgumentException(
          what
              + " "
              + value
              + " is out of range: allowed "
              + least.toMillis()
              + " ms to "
              + MAX_TIME.toDays()
              + " days");
    }
  }
}
