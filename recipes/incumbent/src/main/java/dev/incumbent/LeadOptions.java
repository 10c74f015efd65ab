package dev.incumbent;

import dev.incumbent.client.job.JobRecord;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ThisHost;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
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
  private final Optional<JobOptions> job;
  private final UnaryOperator<CampaignConfig.Builder> campaign;

  private LeadOptions(
      Optional<CandidateName> candidate,
      Optional<Duration> pause,
      Optional<JobOptions> job,
      UnaryOperator<CampaignConfig.Builder> campaign) {
    this.candidate = candidate;
    this.pause = pause;
    this.job = job;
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
   * <p>The next one is due a period after the last one began, by the replicas' wall clocks; {@link
   * #at} fixes the time of day instead. A run that returns counts as completed, also after its stop
   * signal: throw an exception if it stops early.
   *
   * @param period 1 s to 365 days
   */
  public static LeadOptions every(Duration period) {
    require("period", period, MIN_PERIOD);
    return new LeadOptions(
        Optional.empty(),
        Optional.empty(),
        Optional.of(JobOptions.every(period)),
        campaign -> campaign);
  }

  /**
   * Starts the periods at this time of day, and every period before and after it, however late or
   * early the last run was. A period without a completed run is caught up immediately; that
   * includes the first. A time that daylight saving time skips occurs at the change, and a repeated
   * one occurs once.
   *
   * <pre>{@code
   * LeadOptions.every(Duration.ofDays(1)).at(LocalTime.of(2, 0), ZoneId.of("Europe/Berlin"))
   * }</pre>
   *
   * @throws IllegalArgumentException if the period does not divide a day
   * @throws IllegalStateException if these options were not created by {@link #every}
   */
  public LeadOptions at(LocalTime time, ZoneId zone) {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(zone, "zone");
    return job("at", it -> it.with(it.schedule().at(time, zone)));
  }

  /**
   * Limits the duration of a run. At the limit the run counts as failed, its stop signal is set and
   * its thread is interrupted. No replica retries before it has returned. Default: no limit.
   *
   * @param limit 1 ms to 365 days
   * @throws IllegalStateException if these options were not created by {@link #every}
   */
  public LeadOptions maxRuntime(Duration limit) {
    require("run time limit", limit, Duration.ofMillis(1));
    return job(
        "maxRuntime", it -> new JobOptions(it.schedule(), Optional.of(limit), it.maxAttempts()));
  }

  /**
   * Limits how many runs may fail in one period, on all replicas together. The job then waits for
   * the next period. Default: no limit.
   *
   * @param attempts at least 1
   * @throws IllegalStateException if these options were not created by {@link #every}
   */
  public LeadOptions maxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException(
          "attempts " + attempts + " is out of range: allowed 1 or more");
    }
    return job("maxAttempts", it -> new JobOptions(it.schedule(), it.maxRuntime(), attempts));
  }

  /**
   * Sets how long after it became due a run must have succeeded. After that the job is overdue,
   * which is logged and shown in {@link dev.incumbent.election.Coordinator#health}. Default: a
   * tenth of the period (at least 10 s) plus twice the last success's duration, and at most one
   * period.
   *
   * @param late 0 to 365 days
   * @throws IllegalStateException if these options were not created by {@link #every}
   */
  public LeadOptions overdueAfter(Duration late) {
    require("overdue time", late, Duration.ZERO);
    return job("overdueAfter", it -> it.with(it.schedule().overdueAfter(late)));
  }

  private LeadOptions job(String option, UnaryOperator<JobOptions> change) {
    if (job.isEmpty()) {
      throw new IllegalStateException(
          option + "() applies to periodic work only. Start with LeadOptions.every(period).");
    }
    return new LeadOptions(candidate, pause, job.map(change), campaign);
  }

  /** Names the candidate, which people and other replicas see; by default {@code HOST/PROCESS}. */
  public LeadOptions candidate(String name) {
    Objects.requireNonNull(name, "name");
    return new LeadOptions(Optional.of(new CandidateName(name)), pause, job, campaign);
  }

  /**
   * Stands again so long after the work has returned by itself. Others lead meanwhile.
   *
   * @param after 0 to 365 days
   */
  public LeadOptions again(Duration after) {
    require("pause", after, Duration.ZERO);
    return new LeadOptions(candidate, Optional.of(after), job, campaign);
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
    return new LeadOptions(candidate, pause, job, it -> more.apply(campaign.apply(it)));
  }

  CampaignConfig campaign(String election) {
    CandidateName name = candidate.orElseGet(() -> new CandidateName(ThisHost.process()));
    CampaignConfig.Builder builder =
        campaign.apply(CampaignConfig.of(new ElectionName(election), name));
    if (job.isPresent() && builder.build().metadata().length() == 0) {
      builder = builder.metadata(JobRecord.metadata(job.get().schedule()));
    }
    return builder.build();
  }

  Optional<JobOptions> job() {
    return job;
  }

  /** How long after a return it stands again; empty if it does not. */
  Optional<Duration> pause() {
    return pause;
  }

  /** The period given to {@link #every}; empty if the work runs whenever a replica leads. */
  public Optional<Duration> period() {
    return job.map(it -> it.schedule().period());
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
