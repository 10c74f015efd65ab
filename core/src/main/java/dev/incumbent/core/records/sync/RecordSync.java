package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.CallWindow;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.call.StoreDenials;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.heartbeat.HeartbeatWatch;
import dev.incumbent.core.records.heartbeat.Heartbeats;
import dev.incumbent.core.records.step.MonotonicTimes;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Synchronizes one election's record. It reads the record while anything in this client needs it,
 * and writes it when the client's participation requires that. It makes one call at a time.
 *
 * <pre>
 * state         event                                        next          action
 * isReady       never read, notified, poll due, or in doubt  isBusy        read
 * isReady       notified with a record that replaces a read  isReady       accept it (CarriedRecords)
 * isReady       a write is due                               isBusy        compare-and-set
 * isReady       the same, but another's heartbeats renew it  isReady       end them (HeartbeatGate)
 * isBusy        read: the known record, or a successor       isReady       accept it
 * isBusy        read: rolled back                            isReady       a write must confirm that
 * isBusy        written                                      isReady       confirm it, accept the record
 * isBusy        conflict                                     isReady       read
 * isBusy        read: unchanged after a second conflict      isBackingOff  reject the requests
 * isBusy        failed without effect                        isBackingOff  reject the requests
 * isBusy        outcome unknown                              isBackingOff  keep it as unconfirmed
 * isBackingOff  backoff elapsed                              isReady       read
 * </pre>
 *
 * <p>{@link PollSchedule} decides when to read, {@link RecordKnowledge} what to accept, and {@link
 * WritePlanner} what to write. A call waits for room in the {@link CallWindow}, unless a leader
 * needs it for a renewal or a request, or the record has a pass. While the store asks for a pause,
 * a leader only renews, and its requests are written with the next renewal.
 */
public final class RecordSync implements HeartbeatWatch.Follower {
  /** Is notified of accepted records and completed calls. */
  public interface Listener {
    void accepted(RecordSync sync);

    /** Marks the sync for another {@link #step}, for example after a call has completed. */
    void touched(RecordSync sync);
  }

  /** A call that takes longer than the TTL divided by this counts as failed. */
  private static final int CALLS_A_LEASE = 4;

  private static final int RENEWALS_A_LEASE = 5;

  private static final long LEAST_TTL_MILLIS = LeaseTimings.MIN_TTL.toMillis();

  private final RecordStep step;
  private final StoreCallTable calls;
  private final AdvertisedLock lock;
  private final Heartbeats heartbeats;
  private final Listener listener;
  private final ElectionName name;
  private final PollSchedule polls;
  private final StoreRetryTimer readRetries;
  private final StoreRetryTimer writeRetries;
  private final WriteConflicts conflicts;
  private final StaleReadGuard staleReads;
  private final RecordKnowledge knowledge;
  private final HeartbeatCover cover;
  private final MissedRenewal missed = new MissedRenewal();

  /**
   * The session's part in the election, from its first request until the session ends. It can be
   * present but inactive.
   */
  private Optional<Participation> part = Optional.empty();

  /** Whether an observation includes the election, so the record is polled even without a part. */
  private boolean observed;

  /** Whether the sync's one read or write is in flight. */
  private boolean isBusy;

  /** Whether the sync has an entry among the window's waiters. An urgent call can overtake that. */
  private boolean isQueued;

  /**
   * Whether the window let this record's calls skip the queue at the last step, because a timer
   * must run out without a gap in the reads.
   */
  private boolean hasPass;

  /** Whether the heartbeats of another session replaced this record's polls at the last step. */
  private boolean followsHeartbeats;

  /**
   * What the next {@link #step()} may start without room in the window. That step uses it up, in
   * the same event.
   */
  private WindowBypass bypass = WindowBypass.NONE;

  /** The room in the window that the call in flight occupies. Present exactly while busy. */
  private Optional<CallWindow.Slot> slot = Optional.empty();

  /** The event number of the last read that failed or returned an unreadable record. */
  private long failedReadEvent;

  /** The last read, or the renewal that replaced it. If reads can be stale, the last write. */
  private Optional<ConfirmedState> confirmed = Optional.empty();

  public RecordSync(
      RecordStep step,
      StoreCallTable calls,
      AdvertisedLock lock,
      Heartbeats heartbeats,
      Listener listener,
      ElectionName name) {
    this.step = step;
    this.calls = calls;
    this.lock = lock;
    this.heartbeats = heartbeats;
    this.listener = listener;
    this.name = name;
    this.polls = new PollSchedule(step);
    this.readRetries = new StoreRetryTimer(step);
    this.writeRetries = new StoreRetryTimer(step);
    this.conflicts = new WriteConflicts(step, calls.denials(), name, writeRetries);
    this.staleReads = new StaleReadGuard(step);
    this.knowledge =
        new RecordKnowledge(
            step, name, this::part, staleReads, heartbeats, this, () -> listener.accepted(this));
    this.cover = new HeartbeatCover(step, this, knowledge, polls, readRetries);
  }

  public ElectionName name() {
    return name;
  }

  /** The last accepted record. */
  public Optional<RecordState> state() {
    return knowledge.state();
  }

  public Optional<Participation> part() {
    return part;
  }

  /**
   * Returns this session's participation, creating it and replacing another session's if necessary.
   */
  public Participation partOf(LocalSession session) {
    if (part.isEmpty() || part.get().session() != session) {
      part = Optional.of(new Participation(step, session, lock, heartbeats.own()));
    }
    return part.orElseThrow();
  }

  public void leave() {
    part = Optional.empty();
    unfollowHeartbeats();
  }

  public void observe(boolean value) {
    observed = value;
    unfollowHeartbeats();
  }

  /** Does not wait for the next step, because an inactive record has no timer. */
  private void unfollowHeartbeats() {
    if (!isActive()) {
      knowledge.gate().stop();
      followsHeartbeats = false;
    }
  }

  public boolean isActive() {
    return observed || part.filter(Participation::isActive).isPresent();
  }

  /** Whether this election still blocks the acknowledgement of the renewal at this event number. */
  public boolean holdsUp(long renewal) {
    return part.filter(it -> it.holdsUp(knowledge.known(), renewal)).isPresent();
  }

  public HeartbeatCover cover() {
    return cover;
  }

  /** Whether a call is due or in flight, or a notification is unread. */
  boolean mayHaveChanged() {
    return mustRead() || polls.hasUnreadEcho() || isBusy;
  }

  @Override
  public void touched() {
    listener.touched(this);
  }

  @Override
  public void failed(Failure rejection) {
    part.ifPresent(it -> it.requests().unavailable(rejection));
    touched();
  }

  /** Releases what the record shares with others, before it is dropped. */
  public void forget() {
    knowledge.gate().stop();
    stopCarrying();
  }

  /** See {@link Participation#binds}. */
  boolean binds() {
    return part.filter(it -> it.binds(knowledge.known())).isPresent();
  }

  /** An election needs the liveness lock from its campaign until its release has been written. */
  public void updateLockNeed() {
    if (part.filter(it -> AdvertisedLock.isWanted(it.campaigns())).isPresent()) {
      lock.neededBy(name);
    } else if (!binds() && part.stream().noneMatch(Participation::awaitsRequest)) {
      lock.notNeededBy(name);
    }
  }

  /** Requests a read that starts now or later. */
  public void want() {
    polls.want();
  }

  /** Returns a test of whether the changes notified so far have been read, or are unreadable. */
  public BooleanSupplier catchUp() {
    long wanted = polls.wantedEvent();
    return () -> !isActive() || failedReadEvent >= wanted || knowledge.isKnownSince(wanted);
  }

  /** See {@link ObservedDeadlines#suspect}. */
  public boolean suspect(Optional<ObservedDeadlines.Crash> crash) {
    return knowledge.deadlines().suspect(crash);
  }

  /** Handles the store's notification that the record has changed. */
  public void notified(Optional<Sighting> carried) {
    if (isActive()) {
      missed.notified(step.nanos());
    }
    if (carried.isEmpty() || !replacesRead(carried.get())) {
      polls.notified(isActive());
      return;
    }
    calls.carried().used();
    polls.carried();
    answeredBy(carried.get().server());
    // It keeps the last read's event number, so whatever needs a fresh read still gets one.
    wasRead(carried.get().stored(), knowledge.known().orElseThrow().eventNumber());
    missed.wasRead(state().flatMap(RecordState::lease), step.nanos(), step.nanos());
  }

  private boolean replacesRead(Sighting carried) {
    try {
      return calls.carried().admits(name, carried, knowledge.server(), ttlNanos())
          && hasNothingDue()
          && knowledge.isNext(KnownRecord.decode(name, carried.stored()));
    } catch (CodecException _) {
      return false; // The read reports it.
    }
  }

  /** Whether no call is running or due. */
  private boolean hasNothingDue() {
    return isReady()
        && !isQueued
        && !mustRead()
        && wakeAt().orElse(step.nanos()) - step.nanos() > 0;
  }

  private boolean isReady() {
    return !isBusy && !isBackingOff();
  }

  private boolean isBackingOff() {
    return readRetries.isWaiting() || writeRetries.isWaiting();
  }

  /** The watch of a heartbeat record belongs to its {@link HeartbeatWatch}. */
  private void stopCarrying() {
    if (!Heartbeat.isName(name)) {
      calls.carried().stop(name);
    }
  }

  /** A holder does not read its own writes, and must be notified by name of those of others. */
  private boolean followsAnother() {
    return isActive() && !Heartbeat.isName(name) && !leads();
  }

  /** Whether the client has been told that it holds the election. */
  boolean leads() {
    return part.isPresent() && part.get().reported().held().isPresent();
  }

  /** See {@link RecordKnowledge#watchesOf}. */
  public ObservedDeadlines watchesOf(RecordState state) {
    return knowledge.watchesOf(state);
  }

  /** The time left to the holder's lease, by this process's clock. */
  public OptionalLong leaseLeftMillis() {
    return knowledge.known().stream()
        .flatMapToLong(it -> knowledge.deadlines().leaseEnd(it.state()).stream())
        .map(end -> Math.max(0, (end - step.nanos()) / 1_000_000))
        .findFirst();
  }

  /** An upper bound on the age of this state of the record (S-10); empty if that is unknown. */
  public OptionalLong ageMillis(RecordState shown) {
    return confirmed.filter(it -> it.isIncludedIn(shown)).stream()
        .mapToLong(it -> Math.max(0, step.nanos() - it.sentNanos()) / 1_000_000)
        .findFirst();
  }

  public Optional<QueriedRecord> queried() {
    return knowledge.queried();
  }

  public void saw(QueriedRecord shown) {
    knowledge.saw(shown);
  }

  /** Returns the newer of this read and the known record. */
  public RecordState newer(RecordState read) {
    return knowledge.newer(read);
  }

  private CallWait currentWait() {
    if (isBusy) {
      return CallWait.BUSY;
    }
    if (isBackingOff()) {
      return CallWait.BACKOFF;
    }
    if (staleReads.isWaiting()) {
      return CallWait.STALE_READ;
    }
    if (awaitsRenewal()) {
      return CallWait.PAUSE;
    }
    return isQueued && !isUrgent() ? CallWait.WINDOW : CallWait.NONE;
  }

  /** When {@link #step()} may next have work to do, unless an event comes first. */
  public OptionalLong wakeAt() {
    return switch (currentWait()) {
      case BUSY -> OptionalLong.empty();
      case BACKOFF ->
          OptionalLong.of((readRetries.isWaiting() ? readRetries : writeRetries).atNanos());
      case STALE_READ -> OptionalLong.of(staleReads.atNanos());
      case PAUSE -> OptionalLong.of(step.nanos() + calls.pauseLeftNanos());
      case WINDOW -> missed.atNanos().stream().filter(it -> it - step.nanos() > 0).findFirst();
      case NONE -> nextCallAt();
    };
  }

  /** When the next poll or write is due. */
  private OptionalLong nextCallAt() {
    OptionalLong poll = polls.nextPollNanos(isPolled());
    Optional<KnownRecord> known = knowledge.known();
    if (part.isEmpty() || known.isEmpty() || knowledge.gate().isWaiting()) {
      return poll;
    }
    return MonotonicTimes.earlier(poll, planner(known.get()).wakeAt(knowledge.guardNanos()));
  }

  /** Starts a call if one is due. */
  public void step() {
    WindowBypass given = bypass;
    bypass = WindowBypass.NONE;
    if (!followsAnother()) {
      stopCarrying();
    }
    knowledge.known().ifPresent(this::followHeartbeats);
    hasPass = calls.window().updatePass(name, !isBackingOff() && awaitsTimer());
    if (currentWait().blocksStep()) {
      return;
    }
    part.flatMap(it -> state().map(it::reportAt)).ifPresent(at -> at.ifPresent(polls::willWrite));
    polls.reviewEchoes(
        isActive(), observed || part.filter(it -> !it.reported().queued().isEmpty()).isPresent());
    Optional<KnownRecord> known = knowledge.known();
    boolean admitted = isUrgent() || given == WindowBypass.ANY || calls.window().hasRoom();
    boolean mayWrite =
        given == WindowBypass.RACE || ((admitted || given == WindowBypass.WRITE) && !mustRead());
    if (mayWrite && known.isPresent() && part.isPresent()) {
      Optional<PendingWrite> due =
          planner(known.get()).next(knowledge.writeContext(polls::wantSince));
      knowledge
          .gate()
          .admit(due, known.get().state(), knowledge.deadlines())
          .ifPresent(this::write);
    }
    if (admitted && !isBusy && mustRead()) {
      isBusy = true;
      polls.reading();
      calls.read(name, binds(), new ReadCall(step.eventNumber(), step.nanos()));
    }
    if (isBusy) {
      slot = Optional.of(calls.window().occupy());
    } else if (!admitted && !isQueued) {
      isQueued = true;
      calls.window().await(this::admit);
    }
    if (!knowledge.gate().isWaiting()) {
      unfollowHeartbeats();
    }
  }

  private void followHeartbeats(KnownRecord known) {
    if (followsHeartbeats) {
      knowledge.heartbeatsReplacedPolls();
    }
    boolean mayWrite = part.filter(Participation::isActive).isPresent();
    knowledge.gate().follow(known.state(), knowledge.server(), isActive(), mayWrite);
    knowledge.gate().retry(known.state(), knowledge.deadlines());
    followsHeartbeats = knowledge.gate().replacesPollsOf(known);
    boolean isQuiescent = part.filter(it -> it.quiescence().isQuiescent(known)).isPresent();
    polls.suspend(followsHeartbeats || (isQuiescent && !step.pollsQuiescentRecords));
  }

  private boolean awaitsRenewal() {
    return calls.isPaused() && binds() && !part.orElseThrow().owesRenewal() && !cover.awaitsRead();
  }

  private boolean isUrgent() {
    return hasPass
        || cover.awaitsRead()
        || part.filter(it -> it.isUrgent(knowledge.known())).isPresent();
  }

  /** Whether this client waits for the end of a lease, a withdrawal, a delay or another's turn. */
  private boolean awaitsTimer() {
    boolean waits = part.filter(Participation::isActive).isPresent() && !leads();
    if (state().isEmpty() || followsHeartbeats || !waits) {
      return false;
    }
    RecordState state = state().get();
    if (state.lease().isEmpty()) {
      return state.isOpen() ? !state.turns().isEmpty() : !state.delays().isEmpty();
    }
    return state.withdrawn().isPresent()
        || (missed.atNanos().stream().anyMatch(it -> it - step.nanos() <= 0)
            && !knowledge.gate().isRenewedByHeartbeats());
  }

  private void admit() {
    isQueued = false;
    bypass = WindowBypass.ANY;
    listener.touched(this);
  }

  private boolean mustRead() {
    return polls.isDue(knowledge.known(), isPolled());
  }

  private boolean isPolled() {
    return isActive() || knowledge.gate().isWaiting();
  }

  private WritePlanner planner(KnownRecord known) {
    return new WritePlanner(step, part.orElseThrow(), known, knowledge.deadlines());
  }

  /** A read in flight. */
  private final class ReadCall implements StoreCallTable.Reading {
    private final long eventNumber;
    private final long sentNanos;

    ReadCall(long eventNumber, long sentNanos) {
      this.eventNumber = eventNumber;
      this.sentNanos = sentNanos;
    }

    @Override
    public void read(Sighting sighting) {
      answered(true);
      bypass = WindowBypass.WRITE;
      answeredBy(sighting.server());
      wasRead(sighting.stored(), eventNumber);
      if (!step.capabilities().staleReads()) {
        // An unreadable or rolled-back record does not confirm the one that is still shown.
        knowledge
            .stateAt(sighting.stored().map(StoredRecord::version).orElse(0L))
            .ifPresent(it -> confirmed = ConfirmedState.of(sentNanos, it));
      }
      missed.wasRead(state().flatMap(RecordState::lease), sentNanos, step.nanos());
      // Only after a change, so that a single attempt to lead costs no watch.
      boolean lasts = knowledge.deadlines().sawRenewal() && !state().orElseThrow().kind().isBrief();
      if (lasts && followsAnother()) {
        calls.carried().electionWasRead(name, sentNanos);
      }
    }

    @Override
    public void failed(Failure failure) {
      answered(false);
      knowledge.readFailed();
      loseIfGone(failure);
      readFailed(failure, "record '" + name + "' cannot be read: " + failure.message());
    }
  }

  private void answeredBy(Optional<String> server) {
    knowledge.answeredBy(
        server, calls.servers(), calls.failures(), polls.intervalNanos() + longestCallNanos());
  }

  /** Counts the failure if the store has answered since the last one, and so is not down. */
  private void readFailed(Failure failure, String cause) {
    String call = StoreDenials.recordOf(name);
    if (calls.answeredEvent() > failedReadEvent && !calls.isPaused()) {
      calls.denials().failed(call, true, false, Failure.of(failure.code(), cause));
    }
    failedReadEvent = step.eventNumber();
    cover.readFailed();
    backOff(
        failure, readRetries, calls.denials().isDenied(call) ? call : StoreDenials.readOf(name));
  }

  private long longestCallNanos() {
    return ttlNanos() / CALLS_A_LEASE;
  }

  private long ttlNanos() {
    long ttlMillis =
        part.map(it -> it.session().ttlMillis())
            .or(() -> state().flatMap(RecordState::lease).map(RecordState.Lease::ttlMillis))
            .orElse(LEAST_TTL_MILLIS);
    return ttlMillis * 1_000_000;
  }

  private void wasRead(Optional<StoredRecord> stored, long eventNumber) {
    long version = stored.map(StoredRecord::version).orElse(0L);
    try {
      RecordState state =
          knowledge.stateAt(version).orElseGet(() -> KnownRecord.decode(name, stored));
      readRetries.succeeded();
      calls.denials().succeeded(StoreDenials.recordOf(name));
      polls.wasRead(state, part.isPresent() && part.get().session().isSweep());
      boolean changed = knowledge.stateAt(version).isEmpty();
      knowledge.wasRead(new KnownRecord(version, state, eventNumber));
      if (changed && knowledge.stateAt(version).isPresent()) {
        KnownRecord known = knowledge.known().orElseThrow();
        part.ifPresent(it -> it.requests().lostRace(known, knowledge.deadlines(), binds()));
      }
      var request = part.filter(_ -> changed).flatMap(it -> it.requests().overtaken(state));
      if (request.isPresent()) {
        step.act(new StoreAction.RequestYield(calls.nextCall(), request.get().text()));
        bypass = WindowBypass.RACE;
      }
      if (staleReads.mustReadAgain()) {
        polls.want();
      }
      conflicts
          .wasRead(version)
          .ifPresent(it -> backOff(it, writeRetries, StoreDenials.writeOf(name)));
    } catch (CodecException e) {
      String cause = "record '" + name + "' is unreadable: " + e.getMessage();
      readFailed(Failure.of(FailureCode.UNAVAILABLE, cause), cause);
    }
  }

  private void write(PendingWrite write) {
    isBusy = true;
    Participation participation = part.orElseThrow();
    boolean renews = binds(); // Once it is sent, a campaign binds too.
    participation.sent(write);
    WriteHints hints =
        knowledge.mustHeal() || !step.usesHints
            ? WriteHints.NONE
            : participation.hintsFor(state().orElseThrow(), write);
    if (!hints.quiet()) {
      polls.writing();
    }
    calls.set(
        name,
        write.baseVersion(),
        write.next(),
        knowledge.server(),
        hints,
        renews,
        new WriteCall(participation, write, step.nanos()));
  }

  /** A write in flight. */
  private final class WriteCall implements StoreCallTable.Setting {
    private final Participation participation;
    private final PendingWrite write;
    private final long sentNanos;

    WriteCall(Participation participation, PendingWrite write, long sentNanos) {
      this.participation = participation;
      this.write = write;
      this.sentNanos = sentNanos;
    }

    @Override
    public void wasSet(boolean done) {
      answered(true);
      polls.wrote(done);
      if (done) {
        conflicts.writeWorks();
        if (step.capabilities().staleReads()) {
          confirmed = ConfirmedState.of(sentNanos, write.write().after());
        } else if (replacesRead()) {
          confirmed = ConfirmedState.of(sentNanos, write.write().after());
          answeredBy(knowledge.server());
          polls.renewed(write.write().after());
        }
        knowledge.wasWritten(participation, write);
      } else {
        conflicts.conflicted(write.baseVersion());
        participation.notApplied(write);
        knowledge.wasNotWritten();
        boolean leads = participation.binds(knowledge.known());
        staleReads.refuted(leads ? participation.session().ttlMillis() : Long.MAX_VALUE);
      }
    }

    /** A renewal is conditional on the version and the server, so its success confirms both. */
    private boolean replacesRead() {
      return step.capabilities().pushes()
          && write.asked().isEmpty()
          && !knowledge.mustHeal()
          && participation.reported().held().isPresent()
          && write.write().after().isHeldBy(participation.session().id())
          && calls.servers().isSteady(knowledge.server());
    }

    @Override
    public void failed(Failure failure) {
      answered(false);
      polls.wrote(false);
      if (failure.code().surelyNotApplied()) {
        participation.notApplied(write);
      }
      knowledge.wasNotWritten();
      loseIfGone(failure);
      backOff(failure, writeRetries, StoreDenials.writeOf(name));
    }
  }

  /**
   * Ends the leadership immediately, not at its deadline, if the store reports that its records are
   * gone or belong to another cluster.
   */
  public void loseIfGone(Failure failure) {
    if (failure.code() == FailureCode.LEADERSHIP_LOST && leads()) {
      step.warn("the leadership of '" + name + "' is lost: " + failure.message());
      part.orElseThrow().reported().sync(RecordState.none(name), false);
      touched();
    }
  }

  /**
   * Reads and writes back off separately, because a successful read does not show that writes work.
   */
  private void backOff(Failure failure, StoreRetryTimer retries, String call) {
    boolean denied = calls.denials().isDenied(call);
    // NO_QUORUM fails a user's call immediately, whereas UNAVAILABLE is retried until its timeout.
    Failure rejection =
        denied ? Failure.of(FailureCode.NO_QUORUM, failure.message()) : step.unavailable(failure);
    // Whatever this call's outcome, requests outside the unconfirmed writes were not applied.
    part.ifPresent(it -> it.requests().unavailable(rejection));
    // An unconfirmed grant blocks the renewals of all elections, as a leadership does.
    if (denied && !binds()) {
      retries.denied();
    } else if (calls.isPaused() && binds()) {
      retries.retryIn(Math.min(calls.pauseLeftNanos(), ttlNanos() / RENEWALS_A_LEASE));
    } else if (part.isPresent()) {
      retries.failed(longestCallNanos());
    } else {
      retries.failed();
    }
  }

  private void answered(boolean succeeded) {
    slot.ifPresent(it -> it.release(succeeded));
    slot = Optional.empty();
    isBusy = false;
    listener.touched(this);
  }

  public void checkInvariants() {
    check(isBusy == slot.isPresent(), "a sync has one call in flight, or none and no slot");
    check(bypass == WindowBypass.NONE, "a bypass is used in the event that gave it");
    cover.checkInvariants(isReady());
    knowledge.checkInvariants();
    part.ifPresent(it -> it.checkInvariants(state()));
  }
}
