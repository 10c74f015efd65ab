package dev.incumbent.jobs;

import static dev.incumbent.jobs.JobPlanFixture.START;
import static dev.incumbent.jobs.JobPlanFixture.hour;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.polling.JobCampaign;
import dev.incumbent.jobs.internal.polling.JobCampaign.Kind;
import dev.incumbent.jobs.internal.polling.JobDispatcher;
import dev.incumbent.jobs.internal.polling.JobDispatcher.Poll;
import dev.incumbent.jobs.internal.polling.JobDispatcher.Upkeep;
import dev.incumbent.jobs.internal.polling.JobLoad;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The timing rules, and the limits across jobs, which a simulation of one job does not reach. */
class JobDispatcherTest implements JobDispatcher.Host {
  private JobDispatcher dispatcher =
      new JobDispatcher(this, new JobLoad(), new Random(1), Duration.ofSeconds(1), 2, 3);
  private final Map<String, JobRow> rows = new HashMap<>();
  private final List<Campaign> campaigns = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private Instant now = START;
  private int freeSlots = 2;

  @Test
  void campaignsOneToFourSecondsAheadForNoMoreJobsThanItsLimit() {
    for (int i = 0; i < 5; i++) {
      add("job" + i, "@hourly");
    }
    pollAt(hour(1).minusMillis(4_500));
    assertThat(campaigns).isEmpty();

    now = hour(1).minusSeconds(1);
    dispatcher.advance(false, nanos());

    assertThat(campaigns).extracting(it -> it.kind).containsOnly(Kind.AHEAD).hasSize(3);
  }

  /** Campaigns that start together share their reads, grants and reports. */
  @Test
  void campaignsAheadForTwoHundredJobsAtEightMomentsThatDifferBetweenReplicas() {
    Set<Long> moments = new HashSet<>();
    for (int replica = 1; replica <= 3; replica++) {
      now = START;
      campaigns.clear();
      dispatcher =
          new JobDispatcher(this, new JobLoad(), new Random(replica), Duration.ofSeconds(1), 2, 64);
      for (int i = 0; i < 200; i++) {
        add("job" + i, "@hourly");
      }
      // An idle poll draws the replica's jitter.
      pollAt(START);
      pollAt(hour(1).minusMillis(4_001));
      while (now.isBefore(hour(1).minusSeconds(1))) {
        now = now.plusMillis(1);
        int before = campaigns.size();
        for (int started = -1; started != campaigns.size(); ) {
          started = campaigns.size();
          dispatcher.advance(false, nanos());
          campaigns.forEach(it -> it.occupied = true);
        }
        if (campaigns.size() > before) {
          moments.add(now.toEpochMilli());
        }
      }
      assertThat(campaigns).hasSize(200);
      assertThat(moments).hasSize(8 * replica);
    }
  }

  @Test
  void campaignsBrieflyAheadOnlyForAFrequentJobThatCanWaitForATakeover() {
    add("patient", "0,18 0 * * * *");
    add("urgent", "0,17 0 * * * *");
    pollAt(hour(1).minusMillis(501));
    assertThat(campaigns).isEmpty();

    now = hour(1).minusMillis(125);
    dispatcher.advance(false, nanos());

    assertThat(campaigns).extracting(it -> it.job).containsExactly("patient");
  }

  @Test
  void campaignsForTheOldestDueRunsThatItHasSlotsFor() {
    add("newest", "0 50 * * * *");
    add("oldest", "0 35 * * * *");
    add("older", "0 40 * * * *");

    pollAt(hour(1));

    assertThat(campaigns).extracting(it -> it.job).containsExactly("oldest", "older");
  }

  @Test
  void pollsAtTheEndOfACampaignOnlyIfItCouldStartAnother() {
    add("due", "@hourly");
    Campaign ended = new Campaign("other", Kind.IF_VACANT, nanos());

    freeSlots = 0;
    assertThat(dispatcher.wakes(ended, nanos())).isFalse();
    pollAt(hour(1).plusSeconds(1));
    assertThat(campaigns).isEmpty();

    freeSlots = 1;
    assertThat(dispatcher.wakes(ended, nanos())).isTrue();
    pollAt(now);
    assertThat(campaigns).hasSize(1);
  }

  @Test
  void j4_campaignsForWhatWasPlannedWhileTheClockWasAhead() {
    JobPlan plan = add("retried", "@hourly").plan();
    add("requested", "@hourly");
    // An idle poll draws the replica's jitter.
    pollAt(START);
    Instant ahead = START.plus(JobPlanFixture.YEAR);
    JobRow row =
        plan.step(rows.get("retried"), ahead, new JobPlan.Leader("a", 1)).orElseThrow().row();
    rows.put(
        "retried",
        row.withLatest(
            plan.ended(row.latest().orElseThrow(), ahead, End.FAILED, Commits.NONE, "")));
    rows.compute(
        "requested", (_, it) -> JobPlan.requested(it, Optional.empty(), ahead).orElseThrow());

    pollAt(START.plusSeconds(1));

    assertThat(campaigns)
        .extracting(it -> it.job)
        .containsExactlyInAnyOrder("retried", "requested");
  }

  @Test
  void standsByOnlyForARunThatIsNotShort() {
    JobPlan plan = add("job", "@hourly").plan();
    JobPlan.Leader other = new JobPlan.Leader("other", 1);
    rows.put("job", plan.step(rows.get("job"), hour(1), other).orElseThrow().row());

    assertThat(pollAt(hour(1).plusMillis(10))).hasMillis(90);
    assertThat(campaigns).isEmpty();
    pollAt(hour(1).plusMillis(100));

    assertThat(campaigns).extracting(it -> it.kind).containsExactly(Kind.STANDBY);
  }

  @Test
  void standsByAfterFindingTheElectionOccupiedThreeTimes() {
    add("job", "@hourly");

    for (int second = 1; campaigns.size() < 4 && second < 60; second++) {
      pollAt(hour(1).plusSeconds(second));
      campaigns.forEach(it -> it.occupied = true);
    }

    assertThat(campaigns)
        .extracting(it -> it.kind)
        .containsExactly(Kind.IF_VACANT, Kind.IF_VACANT, Kind.IF_VACANT, Kind.STANDBY);
  }

  @Test
  void anEventShortensTheWaitForAPollOnlyToTheGap() {
    assertThat(pollAt(START)).hasSeconds(1);

    assertThat(Duration.ofNanos(dispatcher.advance(true, nanos()))).hasMillis(20);
  }

  @Test
  void j4_campaignsAfterADrainOnlyOnceTheJobIsDeployedAgain() {
    Job job = add("job", "@hourly");
    dispatcher.setDrained(true);
    assertThat(dispatcher.takeUpkeep(job, nanos())).isEqualTo(Upkeep.NONE);
    dispatcher.setDrained(false);

    pollAt(hour(1).plusSeconds(1));
    assertThat(dispatcher.takeUpkeep(job, nanos())).isEqualTo(Upkeep.DEPLOY);
    dispatcher.deployFailed(job, new SQLException("The disk is full."), nanos());
    assertThat(dispatcher.takeUpkeep(job, nanos())).as("during the backoff").isEqualTo(Upkeep.NONE);
    pollAt(hour(1).plusSeconds(2));
    assertThat(dispatcher.takeUpkeep(job, nanos())).isEqualTo(Upkeep.DEPLOY);
    assertThat(campaigns).isEmpty();

    pollAt(hour(1).plusSeconds(3));
    assertThat(campaigns).hasSize(1);
    assertThat(warnings).singleElement().asString().contains("The disk is full.");
  }

  @Test
  void j4_deploysAgainOnlyAfterADrainAlsoOneDuringTheDeployment() {
    Job job = add("job", "@hourly");
    for (int i = 0; i < 2; i++) {
      dispatcher.setDrained(true);
      dispatcher.setDrained(false);
      assertThat(dispatcher.takeUpkeep(job, nanos())).isEqualTo(Upkeep.DEPLOY);
    }

    dispatcher.setDrained(false);

    assertThat(dispatcher.takeUpkeep(job, nanos())).isEqualTo(Upkeep.CHECK);
  }

  @Test
  void l6_aDrainedReplicaReportsOnlyWhatTheStoredScheduleOwes() {
    add("job", "@hourly");
    dispatcher.setDrained(true);
    JobPlan green = new JobPlan(JobDefinition.of("job", "0 10 * * * *", ZoneOffset.UTC));
    rows.put("job", green.deployed(rows.get("job"), hour(1).minusSeconds(1)).orElseThrow());

    pollAt(hour(1).plus(Duration.ofMinutes(5)));
    assertThat(warnings).isEmpty();

    pollAt(hour(1).plus(Duration.ofMinutes(15)));
    assertThat(warnings).singleElement().asString().contains(":10:00Z", "out of service");
  }

  @Test
  void j8_theStartupHoldIsReportedAfterAMinuteAndEndsAfterFive() {
    now = hour(1).plusSeconds(600);
    Job job = add("job", "@hourly");
    job.hold = JobHold.STARTING;
    rows.put("job", job.plan().created(0, START));

    pollAt(now.plusSeconds(59));
    assertThat(warnings).isEmpty();
    pollAt(now.plusSeconds(240));
    assertThat(warnings).singleElement().asString().contains("is still starting");
    assertThat(campaigns).isEmpty();

    pollAt(now.plusSeconds(1));
    pollAt(now.plusSeconds(1));
    assertThat(campaigns).hasSize(1);
    assertThat(warnings).hasSize(2).last().asString().contains("'job'", "within 5 minutes");
  }

  @Test
  void j8_theStartupHoldCoversRetriesTakeoversRequestsAndCampaignsAhead() {
    now = hour(1).minusSeconds(1);
    for (String name : List.of("retried", "running")) {
      Job job = add(name, "@hourly");
      job.hold = JobHold.STARTING;
      JobRow row =
          job.plan().step(rows.get(name), hour(1), new JobPlan.Leader("a", 1)).orElseThrow().row();
      RunRecord failed =
          job.plan().ended(row.latest().orElseThrow(), hour(1), End.FAILED, Commits.NONE, "");
      rows.put(name, name.equals("running") ? row : row.withLatest(failed));
    }
    add("ahead", "0 1 * * * *").hold = JobHold.STARTING;
    add("requested", "@yearly").hold = JobHold.STARTING;
    rows.compute(
        "requested", (_, it) -> JobPlan.requested(it, Optional.empty(), now).orElseThrow());
    add("free", "@hourly");

    pollAt(hour(1).plusSeconds(59));

    assertThat(campaigns).extracting(it -> it.job).containsExactly("free");
  }

  @Test
  void j8_aClosingReplicaWithdrawsItsCampaignAhead() {
    Job job = add("job", "@hourly");
    pollAt(hour(1).minusSeconds(1));
    job.hold = JobHold.CLOSING;

    pollAt(hour(1).minusMillis(900));

    assertThat(campaigns).extracting(it -> it.withdrawn).containsExactly(true);
  }

  private Job add(String name, String cron) {
    Job job = new Job(new JobPlan(JobDefinition.of(name, cron, ZoneOffset.UTC)));
    rows.put(name, job.plan().created(0, now));
    dispatcher.add(job, nanos());
    return job;
  }

  /** Returns how long the host is to sleep. */
  private Duration pollAt(Instant time) {
    now = time;
    Poll poll = new Poll(new Reading(now, rows, Map.of()), nanos());
    dispatcher.polled(dispatcher.startPoll(nanos()), poll);
    dispatcher.endPoll(false, nanos());
    return Duration.ofNanos(dispatcher.advance(false, nanos()));
  }

  /** Overflows before the first instant, as {@link System#nanoTime} may. */
  private long nanos() {
    return Long.MAX_VALUE - 1_000 + Duration.between(START, now).toNanos();
  }

  @Override
  public int freeSlots() {
    return freeSlots;
  }

  @Override
  public CoordinatorHealth.State coordinatorState() {
    return CoordinatorHealth.State.AVAILABLE;
  }

  @Override
  public void warn(String message, boolean isRepeated) {
    warnings.add(message);
  }

  private final class Job implements JobDispatcher.Job {
    private final JobPlan plan;
    JobHold hold = JobHold.NONE;

    Job(JobPlan plan) {
      this.plan = plan;
    }

    @Override
    public JobPlan plan() {
      return plan;
    }

    @Override
    public JobHold hold() {
      return hold;
    }

    @Override
    public Optional<Duration> findLease(Instant at) {
      return Optional.of(Duration.ofSeconds(5));
    }

    @Override
    public boolean isRetired() {
      return false;
    }

    @Override
    public boolean hasTooManyHungThreads() {
      return false;
    }

    @Override
    public JobCampaign campaign(Kind kind, long dueNanos) {
      Campaign campaign = new Campaign(plan.job().name(), kind, dueNanos);
      campaigns.add(campaign);
      return campaign;
    }

    @Override
    public void setObstacle(Optional<String> detail) {}
  }

  /** Waits for its grant, until the test lets it find the election occupied. */
  private static final class Campaign implements JobCampaign {
    final String job;
    final Kind kind;
    final long dueNanos;
    boolean occupied;
    boolean withdrawn;

    Campaign(String job, Kind kind, long dueNanos) {
      this.job = job;
      this.kind = kind;
      this.dueNanos = dueNanos;
    }

    @Override
    public void dueBy(long nanos) {}

    @Override
    public void withdraw() {
      withdrawn = true;
    }

    @Override
    public void drain() {}

    @Override
    public boolean isAhead() {
      return kind == Kind.AHEAD && !occupied;
    }

    @Override
    public boolean isCampaigning() {
      return !occupied;
    }

    @Override
    public boolean isElected() {
      return false;
    }

    @Override
    public boolean foundOccupied() {
      return occupied;
    }

    @Override
    public boolean isFinished() {
      return occupied;
    }

    @Override
    public @Nullable Throwable error() {
      return null;
    }

    @Override
    public long dueNanos() {
      return dueNanos;
    }
  }
}
