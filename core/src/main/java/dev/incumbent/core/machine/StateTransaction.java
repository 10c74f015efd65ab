package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The working state while one log entry is applied, together with the events that it produces.
 *
 * <p>This is the only mutable part of the state machine. It lives for one call of {@code apply}.
 */
final class StateTransaction {
  private final StateConfig config;
  private final long term;
  private final long index;
  private final LogEntry entry;

  /**
   * The tables with this entry's changes so far. A session and an election are updated one after
   * the other, so they may disagree until the command ends.
   */
  private StateTables tables;

  /** The counters with this entry's changes so far. */
  private StateTables.Totals totals;

  /** What the sessions must be told, in order, each with the change number that it was given. */
  private final List<ApplyResult.SessionChange> sessionEvents = new ArrayList<>();

  /**
   * What observers must be told, in order. An event's place in this list is part of its position.
   */
  private final List<ElectionEvent> observed = new ArrayList<>();

  /**
   * The sessions that this entry removed. They get no event, so the host needs this list to drop
   * what it keeps for them.
   */
  private final List<SessionId> endedSessions = new ArrayList<>();

  /** The delays that this entry started. The state has no clock, so the host must time them. */
  private final List<Delay.Running> delays = new ArrayList<>();

  StateTransaction(CoordinatorState before, long term, long index, LogEntry entry) {
    this.config = before.config();
    this.term = term;
    this.index = index;
    this.entry = entry;
    this.tables = before.tables();
    this.totals = before.totals();
  }

  StateConfig config() {
    return config;
  }

  long term() {
    return term;
  }

  long index() {
    return index;
  }

  LogEntry entry() {
    return entry;
  }

  StateTables tables() {
    return tables;
  }

  StateTables.Totals totals() {
    return totals;
  }

  void set(StateTables.Totals newTotals) {
    totals = newTotals;
  }

  Optional<SessionRecord> session(SessionId id) {
    return tables.session(id);
  }

  Optional<ElectionRecord> election(ElectionName name) {
    return tables.election(name);
  }

  void put(SessionRecord session) {
    tables = tables.with(session);
  }

  void put(ElectionRecord election) {
    tables = tables.with(election);
  }

  /**
   * Deletes an election, but remembers its highest deleted key version, so that it is not reused.
   */
  void remove(ElectionRecord election) {
    tables = tables.without(election.name());
    totals = totals.withRemovedVersion(election.deletedVersion());
  }

  void putKey(String key, Answer.Stored stored) {
    tables = tables.withKey(key, stored);
  }

  void removeKey(String key) {
    tables = tables.withoutKey(key);
  }

  void removeSession(SessionId id) {
    tables = tables.withoutSession(id);
    endedSessions.add(id);
  }

  /** Starts a delay, which the Raft leader then times. */
  void begin(Delay delay, long millis) {
    delays.add(new Delay.Running(delay, millis));
  }

  /** Emits a session event, which increments the session's change number (lease rule 5). */
  void emit(SessionId id, SessionEvent event) {
    SessionRecord session = session(id).orElseThrow();
    long change = session.change() + 1;
    put(session.withChange(change));
    sessionEvents.add(new ApplyResult.SessionChange(id, change, event));
  }

  /** Emits an observer event about a leadership. */
  void observe(
      ElectionEvent.Kind kind, ElectionName election, Grant grant, Optional<EndReason> reason) {
    observed.add(
        new ElectionEvent(
            nextPosition(),
            election,
            kind,
            grant.candidate().name(),
            grant.session(),
            Optional.of(grant.token()),
            Optional.of(grant.id()),
            reason,
            kind == ElectionEvent.Kind.GRANTED ? grant.candidate().metadata() : Bytes.EMPTY));
  }

  /** Emits an observer event about a candidacy. */
  void observe(ElectionEvent.Kind kind, ElectionName election, Campaign candidate) {
    observed.add(
        new ElectionEvent(
            nextPosition(),
            election,
            kind,
            candidate.name(),
            candidate.session(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            kind == ElectionEvent.Kind.LEFT ? Bytes.EMPTY : candidate.metadata()));
  }

  CoordinatorState toState() {
    return new CoordinatorState(config, term, index, totals, tables);
  }

  ApplyResult toApplied(List<OperationResult> results) {
    return new ApplyResult(
        term, index, entry, results, sessionEvents, observed, endedSessions, delays);
  }

  private ElectionEvent.Position nextPosition() {
    return new ElectionEvent.Position(index, observed.size());
  }
}
