package dev.incumbent.jobs.internal.polling;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.polling.JobCampaign.Kind;
import dev.incumbent.jobs.internal.runner.JobReporter;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a replica polls, campaigns, stands by, withdraws, drains and rejoins. It has no
 * thread, clock or I/O: {@link JobScheduler} and the simulation pass it events, one at a time, with
 * the time in nanoseconds. See {@code docs/internals/scheduler.md}.
 *
 * <p>A replica polls after {@code pollInterval}, when a run comes due, when a campaign ends and a
 * slot is free, and after a local change. Retries, requested runs and secondaries are never elected
 * ahead. Nor is a run that a dead leader could make missed: the others stand by late, and may then
 * have to watch that leader for a whole lease.
 *
 * <p>A replica that rejoins after a drain deploys each job first. Otherwise it would count its own
 * instants from the time of another schedule as due. A deployment that fails is repeated with the
 * backoff, and holds back only its own job.
 */
public final class JobDispatcher {
  /** Replicas campaign at slightly different times, so most never contend for a short run. */
  private static final int JITTER_MILLIS = 30;

  /** A busy replica campaigns later by this much per running job, so that work spreads. */
  private static final int BUSY_MILLIS = 10;

  private static final int MAX_BUSY_MILLIS = 100;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  /** A replica campaigns this long before an instant, at a random point so that work spreads. */
  private static final Duration MIN_LEAD = Duration.ofSeconds(1);

  private static final Duration MAX_LEAD = JobPlan.MAX_LEAD;

  /** A replica has only so many such points, so that its campaigns share the store's batches. */
  private static final int LEAD_POINTS = 8;

  /** Shortens the lead of a run that cannot wait a minute, so that few crashes fall into it. */
  private static final int SHORT_LEAD_DIVISOR = 8;

  /** Others stand by after nine patiences (see {@link #turn}), and need one to be elected. */
  private static final int TAKEOVER_PATIENCES = 10;

  /** For a successor that is slower than this replica's polls suggest. */
  private static final Duration TAKEOVER_MARGIN = Duration.ofSeconds(3);

  /** More campaigns at a time would only queue for the connections of the claims. */
  private static final int MAX_CAMPAIGNS_AHEAD = 8;

  /** After so many tries the leader is probably dead, and only a standby is sure to replace it. */
  private static final int MAX_OCCUPIED = 3;

  private static final Duration WARN_AFTER = Duration.ofMinutes(1);
  private static final int MAX_ERROR_DELAY_SECONDS = 16;

  /** Startup code that waits for a scheduled run would otherwise hang. */
  private static final Duration MAX_STARTUP_HOLD = JobHold.MAX_STARTING;

  /** The replica. No method blocks. */
  public interface Host {
    int freeSlots();

    CoordinatorHealth.State coordinatorState();

    void warn(String message, boolean isRepeated);
  }

  /** One of the replica's jobs. No method blocks. */
  public interface Job {
    JobPlan plan();

    /** The lease of a campaign at that instant; empty if unknown, or if one now gets another. */
    Optional<Duration> findLease(Instant at);

    boolean isRetired();

    JobHold hold();

    boolean hasTooManyHungThreads();

    JobCampaign campaign(Kind kind, long dueNanos);

    /** Reports why the job cannot start, or that it can (L-6). */
    void setObstacle(Optional<String> detail);
  }

  /** What the host does with a job's row after a poll. */
  public enum Upkeep {
    NONE,
    CHECK,
    DEPLOY
  }

  /** A reading of the table, and when it arrived. */
  public record Poll(Reading reading, long nanos) {
    /** Never early, because the database read its clock before it replied. */
    long nanosAt(Instant instant) {
      return instant.isAfter(reading.now())
          ? nanos + Duration.between(reading.now(), instant).toNanos()
          : nanos;
    }
  }

  private static final class Entry {
    final Job job;
    final long addedNanos;
    boolean hasHoldExpired;
    boolean answersRequest;
    @Nullable JobCampaign candidate;
    long campaignNanos;
    long notBeforeNanos;
    int errors;

    /** Set when a drain ends. The job is then deployed again before any campaign (J-4). */
    boolean mustDeploy;

    /** Why the latest campaign failed, unless {@link #latest} has changed since. */
    Optional<String> error = Optional.empty();

    Instant warnedOf = Instant.MIN;

    /** The random part of the next lead, below {@link #LEAD_POINTS}. */
    int leadPoint;

    /** Each instant gets one campaign ahead. */
    Instant campaignedAheadFor = Instant.MIN;

    /** How many campaigns found the election occupied since {@link #latest} last changed. */
    int occupied;

    long occupiedNanos;
    Optional<RunRecord> latest = Optional.empty();

    Entry(Job job, long nanos, int leadPoint) {
      this.job = job;
      this.addedNanos = nanos;
      this.notBeforeNanos = nanos;
      this.leadPoint = leadPoint;
    }

    String name() {
      return job.plan().job().name();
    }

    boolean isHeld() {
      JobHold hold = job.hold();
      return hold == JobHold.STARTING ? !hasHoldExpired : hold.isClosed(answersRequest);
    }
  }

  private record DueJob(Entry entry, Instant at, JobRow row) {}

  private record UpcomingJob(Entry entry, Instant at, long dueNanos, long campaignNanos) {}

  private final Host host;
  private final JobLoad load;
  private final Random random;
  private final Duration pollInterval;
  private final int maxConcurrentRuns;
  private final int maxElectedAhead;
  private final Map<Job, Entry> entries = new LinkedHashMap<>();
  private final List<UpcomingJob> upcoming = new ArrayList<>();
  private boolean stopped;
  private boolean drained;
  private int jitterMillis;

  /** The time of the event that is being handled. */
  private long nowNanos;

  private long pollStartNanos;
  private long pollEndNanos;
  private long nextPollNanos;

  public JobDispatcher(
      Host host,
      JobLoad load,
      Random random,
      Duration pollInterval,
      int maxConcurrentRuns,
      int maxElectedAhead) {
    this.host = host;
    this.load = load;
    this.random = random;
    this.pollInterval = pollInterval;
    this.maxConcurrentRuns = maxConcurrentRuns;
    this.maxElectedAhead = maxElectedAhead;
  }

  /** Adds a job that has just been deployed, unless it is known. */
  public void add(Job job, long nanos) {
    entries.putIfAbsent(job, new Entry(job, nanos, random.nextInt(LEAD_POINTS)));
  }

  /** A drained replica keeps polling, so that it reports a job that no other starts. */
  public void setDrained(boolean value) {
    if (value) {
      candidates().forEach(JobCampaign::drain);
    } else if (drained) {
      entries.values().forEach(it -> it.mustDeploy = true);
    }
    drained = value;
  }

  void stop() {
    stopped = true;
  }

  /**
   * Collects the campaigns that have ended, so that the poll shows what they wrote. Returns the
   * jobs to poll for, and forgets the retired ones that have no campaign.
   */
  public List<Job> startPoll(long nanos) {
    nowNanos = nanos;
    pollStartNanos = nanos;
    entries.values().forEach(this::collect);
    entries.values().removeIf(it -> it.candidate == null && it.job.isRetired());
    upcoming.clear();
    return List.copyOf(entries.keySet());
  }

  /** Starts and withdraws the campaigns of the jobs that {@link #startPoll} returned. */
  public void polled(List<? extends Job> jobs, Poll poll) {
    nowNanos = poll.nanos();
    load.polledIn(nowNanos - pollStartNanos);
    nextPollNanos = poll.nanosAt(dispatch(jobs.stream().map(this::entryOf).toList(), poll));
  }

  /** After {@link Upkeep#DEPLOY}, the host calls {@link #deployFailed}, or polls again soon. */
  public Upkeep takeUpkeep(Job job, long nanos) {
    Entry entry = entryOf(job);
    // Otherwise the old version of a blue/green deployment would store its schedule again.
    if (drained || (entry.mustDeploy && nanos - entry.notBeforeNanos < 0)) {
      return Upkeep.NONE;
    }
    Upkeep upkeep = entry.mustDeploy ? Upkeep.DEPLOY : Upkeep.CHECK;
    // Cleared first, so that another drain and join during the deployment are not lost.
    entry.mustDeploy = false;
    return upkeep;
  }

  public void deployFailed(Job job, Throwable error, long nanos) {
    nowNanos = nanos;
    entryOf(job).mustDeploy = true;
    backOff(entryOf(job), error);
  }

  public void endPoll(boolean hasFailed, long nanos) {
    pollEndNanos = nanos;
    if (hasFailed) {
      nextPollNanos = nanos + pollInterval.toNanos();
    }
  }

  /**
   * Starts the campaigns ahead whose time has come. Returns the nanoseconds until the next call, or
   * at most 0 if it is time to poll.
   *
   * @param isWoken whether something has happened that the next poll should not wait for
   */
  public long advance(boolean isWoken, long nanos) {
    nowNanos = nanos;
    if (isWoken) {
      nextPollNanos = nanos;
    }
    long gapNanos = pollEndNanos + load.pollGap().toNanos() - nanos;
    return Math.min(campaignAhead(), Math.max(nextPollNanos - nanos, gapNanos));
  }

  /**
   * Whether the end of a campaign wakes the host. Losing an election ahead does not. Without a free
   * slot a poll could start nothing, so the run that frees one wakes it. Any thread may ask.
   */
  public boolean wakes(JobCampaign ended, long nanos) {
    return host.freeSlots() > 0 && (!ended.foundOccupied() || ended.dueNanos() - nanos < 0);
  }

  private Entry entryOf(Job job) {
    return Objects.requireNonNull(entries.get(job));
  }

  private void collect(Entry entry) {
    JobCampaign candidate = entry.candidate;
    if (candidate != null && candidate.isFinished()) {
      entry.candidate = null;
      Throwable error = candidate.error();
      if (candidate.foundOccupied()) {
        entry.occupied++;
        entry.occupiedNanos = nowNanos + Math.max(0, candidate.dueNanos() - nowNanos);
      } else if (error == null) {
        entry.errors = 0;
        entry.error = Optional.empty();
      } else {
        backOff(entry, error);
      }
    }
  }

  private void backOff(Entry entry, Throwable error) {
    String detail =
        "Job '%s' could not be started, and is tried again: %s"
            .formatted(entry.name(), JobReporter.describe(error));
    host.warn(detail, entry.errors > 0);
    entry.error = Optional.of(detail);
    long seconds = Math.min(1L << Math.min(entry.errors++, 30), MAX_ERROR_DELAY_SECONDS);
    entry.notBeforeNanos = nowNanos + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** Returns when to poll next. */
  private Instant dispatch(List<Entry> polled, Poll poll) {
    Instant now = poll.reading().now();
    Instant wakeAt = now.plus(pollInterval);
    List<DueJob> due = new ArrayList<>();
    int reserved = 0;
    for (Entry entry : polled) {
      JobRow row = poll.reading().rows().get(entry.name());
      Optional<Instant> at =
          Optional.ofNullable(row).flatMap(it -> entry.job.plan().dueAt(it, now));
      JobCampaign candidate = entry.candidate;
      if (row == null || at.isEmpty() || entry.job.isRetired()) {
        Optional.ofNullable(candidate).ifPresent(JobCampaign::withdraw);
        entry.job.setObstacle(Optional.empty());
        continue;
      }
      if (!row.latest().equals(entry.latest)) {
        entry.latest = row.latest();
        entry.occupied = 0;
        entry.error = Optional.empty();
      }
      updateHold(entry, row, now);
      reportObstacle(entry, row, at.get(), now);
      if (at.get().isAfter(now)) {
        wakeAt = earlier(wakeAt, prepare(entry, row, at.get(), poll));
        continue;
      }
      if (candidate == null) {
        due.add(new DueJob(entry, at.get(), row));
        continue;
      }
      candidate.dueBy(poll.nanos());
      boolean expectsGrant =
          candidate.isCampaigning() && nowNanos - entry.campaignNanos < load.patience().toNanos();
      if (!row.isRunning() && (expectsGrant || candidate.isElected())) {
        reserved++;
      }
    }
    wakeAt = earlier(wakeAt, campaignForDue(due, reserved, now));
    upcoming.sort(Comparator.comparingLong(it -> it.campaignNanos() - poll.nanos()));
    return wakeAt;
  }

  private void updateHold(Entry entry, JobRow row, Instant now) {
    entry.answersRequest = entry.job.plan().answersRequest(row, now);
    if (hasAwaitedStartup(entry, MAX_STARTUP_HOLD)) {
      entry.hasHoldExpired = true;
      host.warn(
          "Job '%s' no longer waits for the application, which has not started within %s minutes. If startup code waits for a run, request it with Jobs.runNow."
              .formatted(entry.name(), MAX_STARTUP_HOLD.toMinutes()),
          false);
    }
    if (entry.candidate != null && entry.isHeld()) {
      entry.candidate.withdraw();
    }
  }

  private boolean hasAwaitedStartup(Entry entry, Duration time) {
    return entry.job.hold() == JobHold.STARTING
        && !entry.hasHoldExpired
        && nowNanos - entry.addedNanos >= time.toNanos();
  }

  /** Plans or updates the campaign ahead of a run that is not due yet, and returns when to poll. */
  private Instant prepare(Entry entry, JobRow row, Instant at, Poll poll) {
    Instant now = poll.reading().now();
    JobCampaign candidate = entry.candidate;
    if (candidate != null) {
      if (candidate.isAhead() && at.isBefore(now.plus(MAX_LEAD).plus(MIN_LEAD))) {
        candidate.dueBy(poll.nanosAt(at));
      } else {
        candidate.withdraw();
      }
    } else if (at.isBefore(now.plus(MAX_LEAD).plus(pollInterval))
        && !at.equals(entry.campaignedAheadFor)
        && (entry.job.plan().mayLeadAhead(row, at) || mayLeadBriefly(entry.job, row, at))) {
      double idleShare = (double) host.freeSlots() / maxConcurrentRuns;
      // The jitter keeps the points of different replicas apart.
      double share = (entry.leadPoint + (double) jitterMillis / JITTER_MILLIS) / LEAD_POINTS;
      long spreadNanos = (long) (MAX_LEAD.minus(MIN_LEAD).toNanos() * share * idleShare);
      long dueNanos = poll.nanosAt(at);
      boolean isShort = !entry.job.plan().mayLeadAhead(row, at);
      long leadNanos = (MIN_LEAD.toNanos() + spreadNanos) / (isShort ? SHORT_LEAD_DIVISOR : 1);
      upcoming.add(new UpcomingJob(entry, at, dueNanos, dueNanos - leadNanos));
      if (isShort && upcoming.size() <= maxElectedAhead) {
        return at.plus(load.shortRun()); // A poll at the instant would compete with the start.
      }
    }
    boolean hasRunner = entry.occupied > 0 || (candidate != null && candidate.isElected());
    return hasRunner ? at.plus(load.shortRun()) : at.plusMillis(jitterMillis);
  }

  /** Whether another replica would still start the run if this one died while elected for it. */
  private boolean mayLeadBriefly(Job job, JobRow row, Instant at) {
    Duration takeover = load.patience().multipliedBy(TAKEOVER_PATIENCES).plus(TAKEOVER_MARGIN);
    return job.findLease(at)
        .filter(lease -> job.plan().mayLeadAhead(row, at, lease.plus(takeover)))
        .isPresent();
  }

  /** Starts the campaigns whose time has come, and returns the nanoseconds until the next. */
  private long campaignAhead() {
    if (upcoming.isEmpty()) {
      return Long.MAX_VALUE;
    }
    List<JobCampaign> ahead = candidates().filter(JobCampaign::isAhead).toList();
    long elected = ahead.stream().filter(JobCampaign::isElected).count();
    long campaigning = ahead.size() - elected;
    while (!stopped && !upcoming.isEmpty() && elected < maxElectedAhead) {
      UpcomingJob job = upcoming.getFirst();
      if (job.campaignNanos() - nowNanos > 0) {
        return job.campaignNanos() - nowNanos;
      }
      if (campaigning >= Math.min(MAX_CAMPAIGNS_AHEAD, maxElectedAhead - elected)) {
        return CHECK_INTERVAL.toNanos();
      }
      upcoming.remove(0);
      if (job.dueNanos() - nowNanos > 0 && mayCampaign(job.entry())) {
        job.entry().campaignedAheadFor = job.at();
        job.entry().leadPoint = random.nextInt(LEAD_POINTS);
        campaign(job.entry(), Kind.AHEAD, job.dueNanos());
        campaigning++;
      }
    }
    return Long.MAX_VALUE;
  }

  private boolean mayCampaign(Entry entry) {
    return !stopped
        && !drained
        && !entry.mustDeploy
        && !entry.isHeld()
        && !entry.job.isRetired()
        && host.freeSlots() > 0
        && nowNanos - entry.notBeforeNanos >= 0
        && !entry.job.hasTooManyHungThreads();
  }

  /** Campaigns oldest first, and returns when to look again. */
  private Instant campaignForDue(List<DueJob> due, int alreadyReserved, Instant now) {
    Collections.shuffle(due, random);
    due.sort(Comparator.comparing(DueJob::at));
    Instant wakeAt = Instant.MAX;
    int reserved = alreadyReserved;
    for (DueJob job : due) {
      if (!mayCampaign(job.entry())) {
        continue;
      }
      int free = host.freeSlots();
      Instant turn = turn(job, maxConcurrentRuns - free + reserved, now);
      if (turn.isAfter(now)) {
        // The leader's run needs a standby soon after it has started.
        boolean expectsStart = job.entry().occupied == 1;
        wakeAt = earlier(wakeAt, expectsStart ? earlier(turn, now.plus(load.shortRun())) : turn);
      } else if (job.row().isRunning()) {
        // A standby must see the leader alive before fast failover can replace it.
        campaign(job.entry(), Kind.STANDBY, nowNanos);
      } else if (reserved >= free) {
        wakeAt = earlier(wakeAt, now.plus(load.shortRun()));
      } else {
        Kind kind = job.entry().occupied < MAX_OCCUPIED ? Kind.IF_VACANT : Kind.STANDBY;
        campaign(job.entry(), kind, nowNanos);
        reserved++;
      }
    }
    if (reserved >= host.freeSlots()) {
      // Runs that are elected ahead would overtake those that already wait for a slot.
      upcoming.clear();
    }
    if (due.isEmpty()) {
      jitterMillis = random.nextInt(JITTER_MILLIS);
    }
    return wakeAt;
  }

  /** When this replica may campaign for a job that is due. */
  private Instant turn(DueJob job, int busy, Instant now) {
    if (job.row().isRunning()) {
      Instant startedAt = job.row().latest().orElseThrow().startedAt();
      return startedAt.isAfter(now) ? now : startedAt.plus(load.shortRun());
    }
    Entry entry = job.entry();
    if (entry.occupied > 0) {
      // Long enough for a leader that finds no slot to resign.
      long waitNanos = load.patience().toNanos() * 3 / 2 * Math.min(entry.occupied, MAX_OCCUPIED);
      return now.plusNanos(entry.occupiedNanos + waitNanos - nowNanos);
    }
    int delayMillis = jitterMillis + Math.min(busy * BUSY_MILLIS, MAX_BUSY_MILLIS);
    // After the clock has gone back, a run is due "now" at every poll, and a delay would never end.
    return job.at().equals(now) ? now : job.at().plusMillis(delayMillis);
  }

  private void campaign(Entry entry, Kind kind, long dueNanos) {
    try {
      entry.candidate = entry.job.campaign(kind, dueNanos);
      entry.campaignNanos = nowNanos;
    } catch (RuntimeException | OutOfMemoryError e) {
      backOff(entry, e);
    }
  }

  private Stream<JobCampaign> candidates() {
    return entries.values().stream().flatMap(it -> Stream.ofNullable(it.candidate));
  }

  /** An error counts as soon as a run is due, and any other obstacle once the run is late. */
  private void reportObstacle(Entry entry, JobRow row, Instant dueAt, Instant now) {
    Optional<String> late = warnIfLate(entry, row, dueAt, now).filter(_ -> !row.isRunning());
    // A standby that has rejoined is not affected by its earlier error.
    boolean isStandingBy = row.isRunning() && isStuck(entry);
    entry.job.setObstacle(
        entry.error.filter(_ -> !dueAt.isAfter(now) && !isStandingBy).or(() -> late));
  }

  /**
   * Returns why the job is late. Logs that once per instant that has not started, and once per run
   * that is in the next one's way.
   */
  private Optional<String> warnIfLate(Entry entry, JobRow row, Instant dueAt, Instant now) {
    Instant since = row.isRunning() ? entry.job.plan().nextInstant(row, now).orElse(now) : dueAt;
    boolean isReplaced = !row.schedule().equals(JobCodec.text(entry.job.plan().schedule(row)));
    if (drained && isReplaced && row.openRun().isEmpty()) {
      // Only the stored schedule is owed, as after a blue/green deployment.
      since = now.minus(JobPlan.info(row.parseSchedule(), row, now).overdue());
    }
    if (since.plus(WARN_AFTER).isAfter(now) || dueAt.plus(WARN_AFTER).isAfter(now)) {
      return Optional.empty();
    }
    String why;
    if (row.isRunning()) {
      why = "its previous run on " + row.latest().orElseThrow().runner() + " has not ended";
    } else if (drained) {
      why = "this replica is out of service, and no other has started it";
    } else if (hasAwaitedStartup(entry, WARN_AFTER)) {
      why = "this replica's application is still starting";
    } else if (host.freeSlots() == 0) {
      why = "this replica runs its maximum of " + maxConcurrentRuns + " jobs";
    } else if (entry.job.hasTooManyHungThreads()) {
      why = "earlier attempts still hang on this replica, which needs a restart";
    } else if (entry.errors > 0 || isStuck(entry)) {
      why = "no replica could lead it; the coordinator is " + host.coordinatorState();
    } else {
      return Optional.empty();
    }
    String detail = "Job '%s' has been due since %s, but %s.".formatted(entry.name(), since, why);
    if (!since.equals(entry.warnedOf)) {
      entry.warnedOf = since;
      host.warn(detail, false);
    }
    return Optional.of(detail);
  }

  private boolean isStuck(Entry entry) {
    return entry.candidate != null && nowNanos - entry.campaignNanos > WARN_AFTER.toNanos();
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
