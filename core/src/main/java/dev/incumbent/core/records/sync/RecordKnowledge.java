package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.ReadContinuity;
import dev.incumbent.core.records.call.ServerChanges;
import dev.incumbent.core.records.heartbeat.HeartbeatWatch;
import dev.incumbent.core.records.heartbeat.Heartbeats;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.internal.LockNames;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * This process's knowledge of one record. It decides whether to accept, ignore or doubt the result
 * of each read and write, and makes no calls.
 *
 * <p>A read that shows a rollback ({@link RollbackGuard}) may just be stale. Only a write that
 * replaces it proves the rollback, and that write repairs the record. If the store declares stale
 * reads, most such reads are ignored ({@link StaleReadGuard}).
 *
 * <p>A query can show a newer record than the known one ({@link QueriedRecord}). A write that is
 * based on the known one then grants and ends nothing, because it can succeed only after a
 * rollback.
 *
 * <p>After a gap in the reads ({@link ReadContinuity}), the timer of every {@link ObservedDeadlines
 * deadline} restarts.
 */
final class RecordKnowledge {
  private final RecordStep step;
  private final ElectionName name;
  private final Supplier<Optional<Participation>> part;
  private final Runnable accepted;
  private final RollbackGuard rollbacks;
  private final HeartbeatGate gate;
  private final StaleReadGuard staleReads;
  private final ReadContinuity continuity = new ReadContinuity();

  /**
   * The timers since the last gap, rollback or change of server, each of which replaces them all.
   */
  private ObservedDeadlines deadlines;

  /**
   * The version that the next write replaces; empty before the first read. It is the last accepted
   * record, except during a doubt: then it is the older one, with what that lacks restored.
   */
  private Optional<KnownRecord> known = Optional.empty();

  /**
   * The last accepted record, while a read has shown an older one and no write has proved that
   * rollback. The client is still told this state.
   */
  private Optional<RecordState> newestBeforeDoubt = Optional.empty();

  /** What queries have shown, until the known record includes it or a call has proved it lost. */
  private Optional<QueriedRecord> queried = Optional.empty();

  /**
   * The event number of the last read's reply. A change of server after it blocks grants. Before
   * the first read it is {@code Long.MAX_VALUE}, which no change follows.
   */
  private long answeredEvent = Long.MAX_VALUE;

  /**
   * The last record with operator actions or a completed run that a rollback lost while this client
   * was idle. An observer may be unable to write, so it reports the store's record, and keeps this
   * one until they are restored or superseded.
   */
  private Optional<RecordState> lostActs = Optional.empty();

  /**
   * {@link #lostActs}, while the known record lacks its completed run or differs from it in being
   * paused. The latter can begin later, when another client restores an older pause or resumption.
   */
  private Optional<RecordState> undone = Optional.empty();

  /**
   * Starts with no known record.
   *
   * @param part the client's current participation, if any
   * @param accepted called for each record that is accepted
   */
  RecordKnowledge(
      RecordStep step,
      ElectionName name,
      Supplier<Optional<Participation>> part,
      StaleReadGuard staleReads,
      Heartbeats heartbeats,
      HeartbeatWatch.Follower follower,
      Runnable accepted) {
    this.step = step;
    this.name = name;
    this.part = part;
    this.staleReads = staleReads;
    this.accepted = accepted;
    this.rollbacks = new RollbackGuard(step.nanos());
    this.gate = new HeartbeatGate(step, heartbeats, rollbacks, follower);
    this.deadlines = new ObservedDeadlines(heartbeats);
  }

  HeartbeatGate gate() {
    return gate;
  }

  private void restartTimers() {
    deadlines = new ObservedDeadlines(deadlines.heartbeats());
  }

  /** The record that the next write replaces. */
  Optional<KnownRecord> known() {
    return undone.isEmpty()
        ? known
        : known.map(it ->
            new KnownRecord(it.version(), healed(it.state(), undone.get()), it.eventNumber()));
  }

  /** Whether the known record is the result of a call that started at that event or later. */
  boolean isKnownSince(long eventNumber) {
    return known.filter(it -> it.eventNumber() >= eventNumber).isPresent();
  }

  private RecordState healed(RecordState read, RecordState seen) {
    return read.healedBy(seen, step.wallMillis());
  }

  /** The last accepted record. */
  Optional<RecordState> state() {
    return newestBeforeDoubt.isPresent() ? newestBeforeDoubt : known.map(KnownRecord::state);
  }

  /** The already decoded state of this version, if available. */
  Optional<RecordState> stateAt(long version) {
    return known
        .filter(it -> it.version() == version && newestBeforeDoubt.isEmpty())
        .map(KnownRecord::state);
  }

  /** Returns the newer of this read and the known record. */
  RecordState newer(RecordState read) {
    return state()
        .filter(it -> staleReads.isOlder(rollbacks, read, it) && !staleReads.isPatienceOver())
        .orElse(read);
  }

  ObservedDeadlines deadlines() {
    return deadlines;
  }

  /**
   * This process's timers for the record's lease, or fresh ones if it knows a different renewal.
   * After a rollback, only the timestamp tells two renewals with one index apart.
   */
  ObservedDeadlines watchesOf(RecordState state) {
    Optional<String> timestamp = state.holderHint(RenewalAge.HINT);
    Optional<RecordState> same =
        known().map(KnownRecord::state).filter(it -> it.lease().equals(state.lease()));
    return same.filter(it -> it.holderHint(RenewalAge.HINT).equals(timestamp)).isPresent()
        ? deadlines
        : new ObservedDeadlines(deadlines.heartbeats());
  }

  /** The server that replied last; empty if the store does not identify it. */
  Optional<String> server() {
    return continuity.server();
  }

  WriteContext writeContext(LongConsumer readFirst) {
    return new WriteContext(
        rollbacks.floor(), guardNanos(), mustHeal(), lacksQueriedLease(), readFirst);
  }

  Optional<QueriedRecord> queried() {
    return queried;
  }

  /** Remembers what queries have shown. Of a wide group's key, only the token counts (S-1). */
  void saw(QueriedRecord shown) {
    rollbacks.saw(shown.token());
    boolean isNews = state().map(shown::isAheadOf).orElse(true) && !LockNames.isWide(name);
    queried = isNews ? Optional.of(shown) : Optional.empty();
  }

  /** Whether a query has shown a lease that the known record lacks. */
  private boolean lacksQueriedLease() {
    return known.isPresent()
        && queried
            .filter(it -> it.ttlMillis() > 0 && it.isAheadOf(known.get().state()))
            .isPresent();
  }

  /**
   * Forgets a queried record that the store has lost, and waits for its lease if it had one. A
   * vacant one that was kept would make the lease that the next query shows look lost.
   *
   * @param stored what the store contained during a call that started at this event number
   */
  private void guardQueriedLease(RecordState stored, long eventNumber) {
    boolean isLost =
        queried.filter(it -> it.isAheadOf(stored) && eventNumber >= it.eventNumber()).isPresent();
    if (!isLost) {
      return;
    }
    QueriedRecord lost = queried.orElseThrow();
    queried = Optional.empty();
    if (lost.ttlMillis() > 0) {
      rollbacks.guard(step.nanos() + lost.ttlMillis() * 1_000_000);
      lost.hints().forEach(it -> gate.rolledBack(Optional.of(it)));
      restartTimers();
    }
  }

  /** Whether the record seems to have rolled back, and a write has to prove it. */
  boolean mustHeal() {
    return newestBeforeDoubt.isPresent() || undone.isPresent();
  }

  /** The time until which nothing may be granted. */
  long guardNanos() {
    if (staleReads.isTesting()) {
      return step.nanos() + 1;
    }
    return rollbacks.guardNanos(
        part.get()
            .map(it -> OptionalLong.of(it.session().ttlMillis()))
            .orElse(OptionalLong.empty()));
  }

  /** Whether the state is the result of one write to the known record. */
  boolean isNext(RecordState next) {
    return !mustHeal()
        && state()
            .filter(it -> next.index() == it.index() + 1)
            .flatMap(RecordState::lastMark)
            .flatMap(next::has)
            .orElse(false);
  }

  /** The time without polls is no gap, because the {@link HeartbeatWatch} notices its own. */
  void heartbeatsReplacedPolls() {
    continuity.bridge(step.nanos());
  }

  void readFailed() {
    continuity.miss();
  }

  /**
   * Restarts the timers if this read follows a gap or a change of server.
   *
   * @param failedCalls how many store calls have failed so far
   * @param patienceNanos the longest time since the previous read that is not a gap
   */
  void answeredBy(
      Optional<String> server, ServerChanges servers, long failedCalls, long patienceNanos) {
    Optional<QueriedRecord.Reply> query =
        queried.map(QueriedRecord::first).filter(_ -> answeredEvent == Long.MAX_VALUE);
    if (continuity.isAnother(server)
        || query.filter(it -> !it.server().equals(server)).isPresent()) {
      servers.confirm();
    }
    answeredEvent = query.map(QueriedRecord.Reply::eventNumber).orElse(answeredEvent);
    if (answeredEvent == Long.MAX_VALUE && LockNames.isWide(name)) {
      // Most reads of a wide group are first reads, so exempting them would void S-2.
      servers.seenNanos().ifPresent(rollbacks::serverChanged);
    }
    if (servers.changedAfter(answeredEvent)) {
      rollbacks.serverChanged(servers.sinceNanos());
      state().ifPresent(this::guard);
    }
    answeredEvent = step.eventNumber();
    if (!continuity.seen(server, step.nanos(), failedCalls, patienceNanos)) {
      restartTimers();
    }
  }

  void wasRead(KnownRecord read) {
    rollbacks.saw(read.state().lastToken());
    if (!step.capabilities().staleReads()) {
      guardQueriedLease(read.state(), read.eventNumber());
    }
    Optional<RecordState> best = state();
    if (best.filter(it -> showsNothing(read.state(), it)).isPresent()) {
      known = known.map(it -> it.at(read.eventNumber()));
      return;
    }
    part.get().ifPresent(it -> it.resolve(read));
    boolean isRolledBack = best.isPresent() && rollbacks.isRolledBack(read.state(), best.get());
    if (!isRolledBack) {
      newestBeforeDoubt = Optional.empty();
      accept(read, false);
    } else if (part.get().stream().noneMatch(Participation::isActive)) {
      newestBeforeDoubt = Optional.empty();
      guard(best.get());
      lostActs = lostActs.map(it -> healed(best.get(), it)).or(() -> best);
      accept(read, false);
    } else {
      doubt(read, best.get());
    }
  }

  /**
   * Whether to ignore a read that may be stale. The leader also ignores a read whose markers cannot
   * show that it descends from the known record, because it may predate a rollback.
   */
  private boolean showsNothing(RecordState read, RecordState best) {
    boolean leads = part.get().filter(it -> it.reported().held().isPresent()).isPresent();
    return !staleReads.mustTest()
        && (staleReads.isOlder(rollbacks, read, best)
            || (leads && staleReads.isUnclear(read, best)));
  }

  /** Treats a rollback as suspected until a write has proved it. */
  private void doubt(KnownRecord read, RecordState best) {
    if (step.capabilities().staleReads()) {
      staleReads.test(known.orElseThrow(), deadlines);
      restartTimers();
    } else if (newestBeforeDoubt.isEmpty()) {
      step.warn("record '" + name + "' appears to have been rolled back; rewriting it");
      guard(best);
    }
    newestBeforeDoubt = Optional.of(best);
    RecordState healed = healed(read.state(), best);
    known = Optional.of(new KnownRecord(read.version(), healed, read.eventNumber()));
    undone = lostActs.filter(it -> needsRepair(healed, it));
    deadlines.see(healed, step.nanos());
  }

  /**
   * The last known holder may have renewed just before the rollback, so count its lease from now.
   */
  private void guard(RecordState best) {
    best.lease()
        .filter(
            lease -> part.get().stream().noneMatch(it -> lease.session().equals(it.session().id())))
        .ifPresent(lease -> rollbacks.guard(step.nanos() + lease.ttlMillis() * 1_000_000));
    gate.rolledBack(deadlines.heartbeats().hintOfAnother(best));
    // After a rollback, a different write may reuse an index that was already seen.
    restartTimers();
  }

  private void reviewLostActs(RecordState now) {
    undone = lostActs.filter(it -> needsRepair(now, it));
    lostActs =
        lostActs.filter(it -> undone.isPresent() || !notes(healed(now, it)).equals(notes(now)));
  }

  private static List<Conditions.Note> notes(RecordState state) {
    return state.view().map(it -> it.conditions().notes()).orElse(List.of());
  }

  private boolean needsRepair(RecordState read, RecordState seen) {
    RecordState healed = healed(read, seen);
    return healed.isPaused() != read.isPaused() || !lastRun(healed).equals(lastRun(read));
  }

  private static Optional<ElectionView.Run> lastRun(RecordState state) {
    return state.view().flatMap(ElectionView::lastRun);
  }

  private void accept(KnownRecord now, boolean granting) {
    reviewLostActs(now.state());
    queried = queried.filter(it -> it.isAheadOf(now.state()));
    staleReads.accepted(now.version(), granting);
    known = Optional.of(now);
    rollbacks.accepted(now.state());
    deadlines.see(now.state(), step.nanos());
    part.get().ifPresent(it -> it.accepted(now.state(), granting));
    accepted.run();
  }

  /** Handles a write that has taken effect. */
  void wasWritten(Participation participation, PendingWrite write) {
    if (staleReads.isTesting()) {
      step.warn("record '" + name + "' was rolled back and has been rewritten");
      newestBeforeDoubt.ifPresent(this::guard);
    }
    newestBeforeDoubt = Optional.empty();
    known.ifPresent(base -> guardQueriedLease(base.state(), write.eventNumber()));
    participation.confirmed(write);
    accept(
        new KnownRecord(write.next().version(), write.write().after(), write.eventNumber()), true);
  }

  /** A rejected or failed write proves no rollback, so restore what was known before the test. */
  void wasNotWritten() {
    staleReads
        .endTest()
        .ifPresent(before -> {
          newestBeforeDoubt = Optional.empty();
          known = Optional.of(before.known());
          deadlines = before.deadlines();
        });
  }

  void checkInvariants() {
    check(newestBeforeDoubt.isEmpty() || known.isPresent(), "a doubt has a record to repair");
    check(undone.isEmpty() || lostActs.isPresent(), "only what was lost is restored");
    check(!staleReads.isTesting() || newestBeforeDoubt.isPresent(), "only a doubt is tested");
    check(
        state().map(RecordState::lastToken).orElse(0L) <= rollbacks.floor(),
        "no token is above the floor");
    rollbacks.checkInvariants();
    staleReads.checkInvariants();
    gate.checkInvariants();
  }
}
