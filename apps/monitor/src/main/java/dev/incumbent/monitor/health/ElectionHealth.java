package dev.incumbent.monitor.health;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.ElectionKind.ShardName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What an election is for, and what is wrong with it. The exporter, the dashboard, {@code list} and
 * {@code show} all report this judgement, and make none of their own.
 *
 * <p>Only a later promotion clears a failed one. So it does not count as {@code blocked} for an
 * idle job, a member or a retired shard, and counts for only 30 s for a stripe or a named lock.
 *
 * @param records the runs that the election itself records
 * @param row what the job table says, if it has a job with this election
 * @param job present for a job, unless its runs are in a table that was not read
 * @param problems the most urgent first
 */
public record ElectionHealth(
    Elections.Listed listed,
    Kind kind,
    JobStatus records,
    Optional<JobInfo> row,
    Optional<JobSummary> job,
    List<Problem> problems) {
  public static final int FLAPPING_ENDS = 3;
  public static final Duration FLAPPING_WINDOW = Duration.ofMinutes(15);

  /** Longer than the longest backoff of failing work. */
  private static final Duration STEADY = Duration.ofMinutes(2);

  /** Shorter than the delay of the alert, so that one failed claim raises none. */
  private static final Duration LOCK_RETRY = Duration.ofSeconds(30);

  private static final Duration MAX_HOLD = Duration.ofMinutes(1);

  /** Shorter than a caller's default wait, so that the problem shows before its timeout. */
  private static final Duration MAX_CONTENDED_HOLD = Duration.ofSeconds(10);

  /** The libraries' elections are recognized by their names. */
  public enum Kind {
    /** Should always have a leader and a standby. */
    SERVICE,
    JOB,
    SHARD,
    /** The slot of a member of a shard group. */
    MEMBER,
    /** The slot of a replica that handles queued jobs. */
    WORKER,
    /** Held now and then, by one-off work, {@code run --once}, {@code run --wait} or a lock. */
    LOCK,
    /** One of the elections that the keys of a lock group share. */
    STRIPE
  }

  /** In order of urgency. */
  public enum Problem {
    BLOCKED,
    NO_LEADER,
    NO_OWNER,
    OVERDUE,
    UNREADABLE,
    FAILED,
    FAILING,
    FLAPPING,
    RETRYING,
    SLOW,
    LONG_HOLD,
    PAUSED,
    NO_STANDBY
  }

  /**
   * Judges an election without the job table.
   *
   * @param isRetired whether it is a shard beyond its group's current count
   * @param now no later than the read of the election
   */
  static ElectionHealth of(
      Elections.Listed listed, JobStatus records, boolean isRetired, Instant now) {
    Kind kind = kindOf(listed.view(), records);
    ElectionHealth bare =
        new ElectionHealth(listed, kind, records, Optional.empty(), Optional.empty(), List.of());
    return bare.judge(ElectionJobs.summary(bare, now), isRetired, now);
  }

  /** Judges it again, as the election of a job in the table. */
  ElectionHealth withRow(JobInfo info, Instant rowReadAt, Instant now) {
    return new ElectionHealth(listed, Kind.JOB, records, Optional.of(info), job, problems)
        .judge(Optional.of(JobSummary.of(info, rowReadAt, leaderless(info, now))), false, now);
  }

  private static Kind kindOf(ElectionView view, JobStatus records) {
    ElectionKind named = ElectionKind.of(view.election());
    if (records.schedule().isPresent() || CronTimes.findUnreadable(view, records).isPresent()) {
      return Kind.JOB;
    }
    if (named.isQueueSlot() && !HealthReport.hasShardCount(view)) {
      return Kind.WORKER;
    }
    Optional<Kind> sharded =
        named.findShardName().map(it -> it.isSlot() ? Kind.MEMBER : Kind.SHARD);
    if (sharded.isPresent()) {
      return sharded.get();
    }
    if (LockNames.parse(named.name()).isPresent()
        && ((view.holder().isEmpty() && view.history().isEmpty()) || wasFencedLock(view))) {
      return Kind.STRIPE;
    }
    if (JobRecord.isLock(view) || wasFencedLock(view)) {
      return Kind.LOCK;
    }
    return named.isJob() ? Kind.JOB : Kind.SERVICE;
  }

  /** A crash leaves no mark in the history, except for the end of the candidate's name. */
  private static boolean wasFencedLock(ElectionView view) {
    return candidates(view).findFirst().filter(ElectionKind::isLockHolder).isPresent();
  }

  /** The holder and the earlier ones, without those that crashed before they left any mark. */
  private static Stream<CandidateName> candidates(ElectionView view) {
    return Stream.concat(
        view.holder().stream().map(ElectionView.Holder::candidate),
        view.history().stream()
            .filter(it ->
                ElectionKind.isLockHolder(it.candidate()) || !JobStatus.isCutShort(it.reason()))
            .map(ElectionView.Past::candidate));
  }

  /**
   * The records of runs that have ended. A service's run without a duration is only the mark that a
   * leader with cron methods stores before a tick (L-12), and no success.
   */
  public JobStatus endedRuns() {
    Optional<PeriodicRun> success =
        records.lastSuccess().filter(it -> kind != Kind.SERVICE || it.duration().isPresent());
    return new JobStatus(
        records.schedule(), records.since(), success, records.lastFailure(), records.failures());
  }

  /** Whether it belongs to a {@code Locks} group or a {@code NamedLock}. */
  public boolean isFencedLock() {
    return kind == Kind.STRIPE || (kind == Kind.LOCK && wasFencedLock(view()));
  }

  /** Present for a stripe. */
  public Optional<String> lockGroup() {
    return kind == Kind.STRIPE
        ? LockNames.parse(name()).map(LockNames.Stripe::group)
        : Optional.empty();
  }

  /** The name under which it is listed: its own, or {@code GROUP/lock/*} for a stripe. */
  public String entryName() {
    return lockGroup().map(LockNames::entryName).orElse(name());
  }

  private ElectionHealth judge(Optional<JobSummary> summary, boolean isRetired, Instant now) {
    Conditions conditions = view().conditions();
    // Only a later promotion clears a failed one, and an idle job has none until its next run.
    // A slot or a retired shard may never have one again.
    boolean needsLeader =
        kind != Kind.MEMBER
            && kind != Kind.WORKER
            && !isRetired
            && row.filter(it -> it.overdue().isZero()).isEmpty();
    // A lock may never be used again, and its callers are told of a failure.
    long since = isFencedLock() ? now.minus(LOCK_RETRY).toEpochMilli() : Long.MIN_VALUE;
    boolean isBlocked =
        conditions.heldOff()
            || conditions.lockDelay().isPresent()
            || (conditions.failedPromotion().filter(it -> it.atMillis() >= since).isPresent()
                && needsLeader);
    // A pause or a block already explains a vacancy.
    boolean isVacant = leader().isEmpty() && !isBlocked && !conditions.paused();
    Predicate<Problem> applies =
        problem ->
            switch (problem) {
              case BLOCKED -> isBlocked;
              case NO_LEADER -> isVacant && kind == Kind.SERVICE;
              case NO_OWNER -> isVacant && kind == Kind.SHARD && !isRetired;
              case OVERDUE ->
                  summary.filter(JobSummary::overdue).isPresent() && !conditions.paused();
              case UNREADABLE -> unreadableSchedule().isPresent();
              case FAILED -> summary.filter(JobSummary::failed).isPresent();
              case FAILING -> leader().flatMap(ServiceErrors::of).isPresent();
              case FLAPPING -> !isFencedLock() && isFlapping(now);
              case RETRYING -> row.filter(it -> !it.failed() && isRetrying(it)).isPresent();
              case SLOW ->
                  row.filter(JobInfo::slow).isPresent()
                      && summary.flatMap(JobSummary::runningOn).isPresent();
              case LONG_HOLD ->
                  (isFencedLock() || (kind == Kind.LOCK && hasWaitingCall()))
                      && heldFor(now).compareTo(standbys() > 0 ? MAX_CONTENDED_HOLD : MAX_HOLD) > 0;
              case PAUSED -> conditions.paused() || row.filter(JobInfo::paused).isPresent();
              case NO_STANDBY -> kind == Kind.SERVICE && leader().isPresent() && standbys() == 0;
            };
    List<Problem> found = Stream.of(Problem.values()).filter(applies).toList();
    return new ElectionHealth(listed, kind, records, row, summary, found);
  }

  /** Whether an application waits for this lock, which a command may hold. */
  private boolean hasWaitingCall() {
    return view().queue().stream().anyMatch(it -> ElectionKind.isLockHolder(it.candidate()));
  }

  private boolean isFlapping(Instant now) {
    List<ElectionView.Past> failures = recentFailures(now);
    long steadySince = now.minus(STEADY).toEpochMilli();
    return failures.size() >= FLAPPING_ENDS
        && failures.stream().anyMatch(it -> it.endedAtMillis() >= steadySince);
  }

  /** The schedule, if this process cannot read it and so cannot tell when a run is due. */
  public Optional<String> unreadableSchedule() {
    return row.map(JobInfo::unreadableSchedule)
        .orElseGet(() -> CronTimes.findUnreadable(view(), records));
  }

  private static boolean isRetrying(JobInfo job) {
    return job.lastRun()
        .filter(it -> it.state() == RunState.RUNNING || it.state() == RunState.RETRYING)
        .filter(it -> it.failures() > 0)
        .isPresent();
  }

  /** The unplanned ends that count as flapping, newest first. */
  public List<ElectionView.Past> recentFailures(Instant now) {
    long since = now.minus(FLAPPING_WINDOW).toEpochMilli();
    return view().history().stream()
        .filter(it -> it.endedAtMillis() >= since && isUnplanned(it))
        .toList();
  }

  /** The error of a leader whose work is failing, or else the latest that ended a leadership. */
  public Optional<String> lastError() {
    return leader()
        .flatMap(ServiceErrors::of)
        .or(() ->
            view().history().stream().flatMap(it -> ServiceErrors.of(it).stream()).findFirst());
  }

  /**
   * A job's run is known by its start. A service's run is a whole leadership, which fails at its
   * end.
   */
  public Instant timeOfFailure(PeriodicRun run) {
    boolean isContinuous = kind == Kind.SERVICE || kind == Kind.SHARD;
    return run.start().plus(run.duration().filter(_ -> isContinuous).orElse(Duration.ZERO));
  }

  /** A failed service releases its election cleanly, but that still counts as unplanned. */
  public boolean isUnplanned(ElectionView.Past past) {
    return switch (past.reason()) {
      case EXPIRED, CRASHED, SILENT, ABANDONED, LOST, UNHEALTHY, PROMOTION_FAILED -> true;
      case HANDED_OVER, REVOKED, RESTORED, CONFIRMED_DEAD -> false;
      case RESIGNED, CLOSED ->
          kind == Kind.SERVICE
              && JobRecord.runOf(past).filter(it -> it.result() == Result.FAILED).isPresent();
    };
  }

  /** The election says nothing about an attempt that started after it was read. */
  private Duration leaderless(JobInfo job, Instant now) {
    Instant started = job.lastRun().map(RunRecord::startedAt).orElse(now);
    return Collections.min(List.of(leaderless(now), Duration.between(started, now)));
  }

  /** Zero also if the election is unknown: the job may use another coordinator. */
  private Duration leaderless(Instant now) {
    if (view().holder().isPresent()) {
      return leader().isPresent()
          ? Duration.ZERO
          : renewalAge().orElse(ChronoUnit.FOREVER.getDuration());
    }
    return view().history().stream()
        .findFirst()
        .map(it -> Duration.between(Instant.ofEpochMilli(it.endedAtMillis()), now))
        .orElse(Duration.ZERO);
  }

  public ElectionView view() {
    return listed.view();
  }

  public String name() {
    return view().election().value();
  }

  /** The holder, unless it has not renewed for its TTL. */
  public Optional<ElectionView.Holder> leader() {
    return view().holder().filter(_ -> !listed.isOverdue());
  }

  /** The time since the live leader's grant; zero without one. */
  Duration heldFor(Instant now) {
    return Duration.ofMillis(
        leader().map(it -> now.toEpochMilli() - it.grantedAtMillis()).orElse(0L));
  }

  /** Whether it has no leader and needs none, like a job between its runs. */
  public boolean isIdle() {
    return leader().isEmpty() && problems.isEmpty();
  }

  /** The length of the queue. On a store it includes dead waiters until their turn. */
  public int standbys() {
    return view().queue().size();
  }

  /** The age of the holder's last renewal, even if overdue; empty if there is none or unknown. */
  public Optional<Duration> renewalAge() {
    if (listed.renewalAgeMillis().isPresent()) {
      return view().holder().map(_ -> Duration.ofMillis(listed.renewalAgeMillis().getAsLong()));
    }
    // The built-in cluster reports what is left of the lease instead.
    return view()
        .holder()
        .filter(_ -> listed.leaseLeftMillis() >= 0)
        .map(it -> Duration.ofMillis(Math.max(0, it.ttlMillis() - listed.leaseLeftMillis())));
  }

  /** Present for a shard and for a member's slot. */
  public Optional<ShardName> shard() {
    return kind == Kind.SHARD || kind == Kind.MEMBER
        ? ElectionKind.of(name()).findShardName()
        : Optional.empty();
  }

  /** Whether this is a job whose runs are in a table that was not read. */
  public boolean hasUnknownRuns() {
    return kind == Kind.JOB && job.isEmpty() && !problems.contains(Problem.UNREADABLE);
  }
}
